// SaslServer on Cyrus SASL. Callbacks replace the library's configuration files, password database and log.
#include <dlfcn.h>
#include <sasl/sasl.h>
#include <sasl/saslplug.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "absl/strings/str_replace.h"
#include "net_real/sasl/keytab.h"
#include "net_real/sasl/sasl_name.h"
#include "net_real/sasl/sasl_server.h"
#include "net_real/sasl/users_file.h"

namespace bramah::net_real {
namespace {

// ZooKeeper's clients put both into their DIGEST-MD5 response.
constexpr char kSaslService[] = "zookeeper";
constexpr char kSaslHost[] = "zk-sasl-md5";
constexpr char kGssTokenTag = 0x60;  // the first byte of a first token [RFC 2743 §3.1]

struct SaslMechanism {
  const char* name;
  std::string_view plugin;   // how its file name begins
  std::string_view package;  // of Debian
};
constexpr SaslMechanism kDigestMd5 = {"DIGEST-MD5", "libdigestmd5.", "libsasl2-modules"};
constexpr SaslMechanism kGssapi = {"GSSAPI", "libgssapiv2.", "libsasl2-modules-gssapi-mit"};

// What the library's callbacks need and find during one step.
struct StepNotes {
  const SaslUsers* users = nullptr;
  std::optional<std::string> user = {};  // whose password was looked up
  std::string authenticated = {};        // the name as the mechanism gave it
  std::string complaint = {};            // the library's first
};
thread_local StepNotes* step_notes = nullptr;  // the password plugin has no context of its own

int LookUpPassword(void*, sasl_server_params_t* params, unsigned flags, const char* user, unsigned size) {
  if (step_notes == nullptr || (flags & SASL_AUXPROP_AUTHZID) != 0) return SASL_OK;
  const auto found = step_notes->users->find(step_notes->user.emplace(user, size));
  if (found == step_notes->users->end()) return SASL_NOUSER;
  params->utils->prop_erase(params->propctx, SASL_AUX_PASSWORD);
  params->utils->prop_set(params->propctx, SASL_AUX_PASSWORD, found->second.data(), static_cast<int>(found->second.size()));
  return SASL_OK;
}

int InitPasswordPlugin(const sasl_utils_t*, int max_version, int* version, sasl_auxprop_plug_t** plugin, const char*) {
  static char name[] = "bramah";
  static sasl_auxprop_plug_t passwords = {0, 0, nullptr, nullptr, LookUpPassword, name, nullptr};
  *version = SASL_AUXPROP_PLUG_VERSION;
  *plugin = &passwords;
  return max_version < SASL_AUXPROP_PLUG_VERSION ? SASL_BADVERS : SASL_OK;
}

// Messages of the higher levels can quote tokens and passwords.
int NoteComplaint(void*, int level, const char* message) {
  if (step_notes != nullptr && level <= SASL_LOG_WARN && step_notes->complaint.empty()) step_notes->complaint = message;
  return SASL_OK;
}

// Sees a name before the library strips its white space, which would make two principals one.
int NoteName(sasl_conn_t*, void*, const char* in, unsigned size, unsigned flags, const char*, char* out, unsigned room,
             unsigned* out_size) {
  if (size >= room) return SASL_BUFOVER;
  const std::string name(in, size);  // `in` and `out` may overlap
  if (step_notes != nullptr && (flags & SASL_CU_AUTHID) != 0) step_notes->authenticated = name;
  out[name.copy(out, size)] = '\0';
  *out_size = size;
  return SASL_OK;
}

// Any authorization id is accepted and ignored: an identity comes only from the authenticated name.
int IgnoreAuthorizationId(sasl_conn_t*, void*, const char*, unsigned, const char*, unsigned, const char*, unsigned, propctx*) {
  return SASL_OK;
}

int ChooseSaslFiles(void* context, const char* path, sasl_verify_type_t type) {
  const SaslOptions& options = *static_cast<const SaslOptions*>(context);
  const std::string file = std::filesystem::path(path).filename();
  const bool needed = (!options.users.empty() && file.starts_with(kDigestMd5.plugin)) ||
                      (!options.keytab.empty() && file.starts_with(kGssapi.plugin));
  return type == SASL_VRFY_PLUGIN && needed ? SASL_OK : SASL_CONTINUE;
}

int GivePluginPath(void* context, const char** path) {
  *path = static_cast<const std::string*>(context)->c_str();
  return SASL_OK;
}

// The plugins lie beside the library, also in the archive, where the library's built-in path would be wrong.
std::string SaslPluginPath() {
  if (const char* const path = std::getenv("SASL_PATH"); path != nullptr && *path != '\0') return path;
  const char* text_in_library = nullptr;
  sasl_version(&text_in_library, nullptr);
  Dl_info library = {};
  if (dladdr(text_in_library, &library) == 0) return "/usr/lib/sasl2";
  return std::filesystem::path(library.dli_fname).parent_path() / "sasl2";
}

template <class Function>
sasl_callback_t SaslCallback(unsigned long id, Function* function, void* context = nullptr) {
  return {id, reinterpret_cast<int (*)()>(reinterpret_cast<void (*)()>(function)), context};
}

bool IsLoaded(const SaslMechanism& mechanism) {
  bool loaded = false;
  const auto note = [](server_sasl_mechanism_t* found, sasl_info_callback_stage_t, void* flag) {
    if (found != nullptr) *static_cast<bool*>(flag) = true;
  };
  sasl_server_plugin_info(mechanism.name, note, &loaded);
  return loaded;
}

SaslAnswer SaslRefusal(std::string cause, std::string remedy) {
  return {.refusal = Problem{std::move(cause), std::move(remedy)}};
}

SaslAnswer DigestRefusal(int result, const StepNotes& notes) {
  if (notes.user.has_value() && !notes.users->contains(*notes.user))
    return SaslRefusal("unknown user '" + *notes.user + "'", "add the user to the users file, or correct the client's name");
  if (notes.user.has_value() && result == SASL_BADAUTH)
    return SaslRefusal("wrong password for user '" + *notes.user + "'", "give the client the password of the users file");
  return SaslRefusal("invalid DIGEST-MD5 token: " + notes.complaint,
                     "set the client to the service zookeeper, the server zk-sasl-md5 and no security layer");
}

// The plugin reports Kerberos's error only as text.
SaslAnswer KerberosRefusal(const StepNotes& notes) {
  const auto says = [&notes](std::string_view words) { return notes.complaint.contains(words); };
  const std::string cause =
      "Kerberos: " +
      absl::StrReplaceAll(notes.complaint, {{"Unspecified GSS failure.  Minor code may provide more information ", ""}});
  if (says("keytab") || says("ey table")) return SaslRefusal(cause, "add the current key of that principal to the keytab");
  if (says("expired")) return SaslRefusal(cause, "renew the client's ticket");
  if (says("skew") || says("not yet valid")) return SaslRefusal(cause, "synchronize the clocks of client, KDC and replica");
  if (says("replay")) return SaslRefusal(cause, "check who sends tokens twice, and that the replay cache is writable");
  return SaslRefusal(cause, "check the client's Kerberos settings");
}

class CyrusServer : public SaslServer, public std::enable_shared_from_this<CyrusServer> {
 public:
  CyrusServer(SaslOptions options, std::function<void(const std::string&)> log)
      : options_(std::move(options)), log_(std::move(log)), users_(options_.users) {}
  CyrusServer(const CyrusServer&) = delete;
  ~CyrusServer() override {
    if (initialized_) sasl_server_done();
  }

  std::optional<Failure> Prepare() {
    if (auto failure = options_.users.empty() ? std::nullopt : users_.Read()) return failure;
    if (auto failure = options_.keytab.empty() ? std::nullopt : keytab_.Open(options_.keytab)) return failure;
    int result = sasl_server_init(callbacks_.data(), "bramah");
    initialized_ = result == SASL_OK;
    if (initialized_) result = sasl_auxprop_add_plugin("bramah", InitPasswordPlugin);
    if (result != SASL_OK) {
      return Failure{
          kExitConfig, "bad_configuration",
          "cannot set up Cyrus SASL with the plugins in " + plugin_path_ + ": " + sasl_errstring(result, nullptr, nullptr),
          "reinstall libsasl2-2, or correct SASL_PATH"};
    }
    if (!options_.users.empty() && !IsLoaded(kDigestMd5)) return MissingPlugin(kDigestMd5);
    if (!options_.keytab.empty() && !IsLoaded(kGssapi)) return MissingPlugin(kGssapi);
    return std::nullopt;
  }

  SaslExchange Begin() override {
    return [state = State{shared_from_this()}](std::string_view token) mutable {
      SaslAnswer answer = state.server->Step(state, token);
      if (answer.refusal.has_value() || !answer.identity.empty()) state.conn.reset();
      return answer;
    };
  }

 private:
  struct State {
    std::shared_ptr<CyrusServer> server;     // first: the library must outlive `conn`
    std::shared_ptr<sasl_conn_t> conn = {};  // null before the first token
    bool kerberos = false;
  };

  Failure MissingPlugin(const SaslMechanism& mechanism) const {
    return {kExitConfig, "bad_configuration",
            std::string("Cyrus SASL has no plugin for ") + mechanism.name + " in " + plugin_path_,
            "install " + std::string(mechanism.package) + ", or set SASL_PATH to the directory of the plugins"};
  }

  // ZooKeeper's protocol does not name the mechanism, but only in DIGEST-MD5 does the server speak first.
  std::optional<SaslAnswer> CheckFirstToken(std::string_view token) const {
    if (token.empty() && options_.users.empty())
      return SaslRefusal("it asks for DIGEST-MD5, which is off", "pass --zookeeper-sasl-users, or let the client use Kerberos");
    if (token.empty()) return std::nullopt;
    if (token[0] != kGssTokenTag)
      return SaslRefusal("its first token is of an unknown mechanism", "let the client use DIGEST-MD5 or GSSAPI");
    if (options_.keytab.empty())
      return SaslRefusal("it asks for Kerberos, which is off", "pass --zookeeper-keytab, or let the client use DIGEST-MD5");
    return std::nullopt;
  }

  int Start(State& state, std::string_view token, const char** out, unsigned* size) {
    sasl_conn_t* conn = nullptr;
    int result = sasl_server_new(kSaslService, kSaslHost, nullptr, nullptr, nullptr, nullptr, SASL_SUCCESS_DATA, &conn);
    if (result != SASL_OK) return result;
    state.conn.reset(conn, [](sasl_conn_t* done) { sasl_dispose(&done); });
    state.kerberos = !token.empty();
    const sasl_security_properties_t no_security_layer = {};
    result = sasl_setprop(conn, SASL_SEC_PROPS, &no_security_layer);
    if (result == SASL_OK && state.kerberos) result = sasl_setprop(conn, SASL_GSS_CREDS, keytab_.credential());
    if (result != SASL_OK) return result;
    if (state.kerberos)
      return sasl_server_start(conn, kGssapi.name, token.data(), static_cast<unsigned>(token.size()), out, size);
    if (const std::optional<Failure> failure = users_.Refresh())
      log_("warning: the earlier SASL users remain valid: " + failure->cause + "; " + failure->remedy);
    return sasl_server_start(conn, kDigestMd5.name, nullptr, 0, out, size);
  }

  SaslAnswer Step(State& state, std::string_view token) {
    if (std::optional<SaslAnswer> refusal = state.conn == nullptr ? CheckFirstToken(token) : std::nullopt) return *refusal;
    const std::string terminated(token);  // as the library requires
    const char* out = nullptr;
    unsigned size = 0;
    StepNotes notes{&users_.users()};
    step_notes = &notes;
    const int result = state.conn == nullptr ? Start(state, terminated, &out, &size)
                                             : sasl_server_step(state.conn.get(), terminated.c_str(),
                                                                static_cast<unsigned>(token.size()), &out, &size);
    step_notes = nullptr;
    if (result != SASL_OK && result != SASL_CONTINUE) {
      if (notes.complaint.empty()) notes.complaint = sasl_errstring(result, nullptr, nullptr);
      return state.kerberos ? KerberosRefusal(notes) : DigestRefusal(result, notes);
    }
    std::string reply = out == nullptr ? "" : std::string(out, size);
    if (result == SASL_CONTINUE) return {.token = std::move(reply)};
    if (state.kerberos) return KerberosIdentity(notes.authenticated);
    if (!notes.user.has_value() || !notes.users->contains(*notes.user)) return DigestRefusal(result, notes);
    return {.token = std::move(reply), .identity = *notes.user};
  }

  // The plugin omits the realm of `principal` if that is the default one. The answer has no token: the Java client waits for
  // null.
  SaslAnswer KerberosIdentity(std::string principal) const {
    const std::string local_realm = DefaultKerberosRealm();
    if (principal.find('@') == principal.npos) principal += "@" + local_realm;
    const std::optional<std::string> identity = IdentityOfPrincipal(principal, local_realm, options_);
    if (identity.has_value() && !principal.starts_with("WELLKNOWN/ANONYMOUS@")) return {.identity = *identity};
    return SaslRefusal("the principal '" + principal + "' is anonymous or not of the form NAME[/HOST]@REALM",
                       "give the client another principal");
  }

  SaslOptions options_;
  const std::function<void(const std::string&)> log_;
  UsersFile users_;
  Keytab keytab_;
  std::string plugin_path_ = SaslPluginPath();
  const std::array<sasl_callback_t, 6> callbacks_ = {SaslCallback(SASL_CB_LOG, NoteComplaint),
                                                     SaslCallback(SASL_CB_CANON_USER, NoteName),
                                                     SaslCallback(SASL_CB_PROXY_POLICY, IgnoreAuthorizationId),
                                                     SaslCallback(SASL_CB_VERIFYFILE, ChooseSaslFiles, &options_),
                                                     SaslCallback(SASL_CB_GETPATH, GivePluginPath, &plugin_path_),
                                                     sasl_callback_t{SASL_CB_LIST_END, nullptr, nullptr}};
  bool initialized_ = false;
};

}  // namespace

std::optional<Failure> SaslServer::Open(const SaslOptions& options, const std::function<void(const std::string&)>& log,
                                        std::shared_ptr<SaslServer>* server) {
  auto cyrus = std::make_shared<CyrusServer>(options, log);
  std::optional<Failure> failure = cyrus->Prepare();
  if (!failure.has_value()) *server = std::move(cyrus);
  return failure;
}

}  // namespace bramah::net_real
