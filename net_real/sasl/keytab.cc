#include "net_real/sasl/keytab.h"

#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>
#include <profile.h>

#include <filesystem>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "net_real/sasl/secret_file.h"

namespace bramah::net_real {
namespace {

Failure KerberosFailure(std::string cause, std::string remedy) {
  return {kExitConfig, "bad_configuration", std::move(cause), std::move(remedy)};
}

std::string KerberosErrorText(krb5_context context, krb5_error_code error) {
  const char* const message = krb5_get_error_message(context, error);
  std::string text = message;
  krb5_free_error_message(context, message);
  return text;
}

// Reads only the configuration: without that setting the library might ask DNS at each authentication.
std::string ConfiguredRealm(krb5_context context) {
  profile_t profile = nullptr;
  if (krb5_get_profile(context, &profile) != 0) return "";
  char* value = nullptr;
  profile_get_string(profile, "libdefaults", "default_realm", nullptr, nullptr, &value);
  std::string realm = value == nullptr ? "" : value;
  profile_release_string(value);
  profile_release(profile);
  return realm;
}

bool IsPermittedKeyType(krb5_context context, krb5_enctype type) {
  krb5_enctype* permitted = nullptr;
  if (krb5_get_permitted_enctypes(context, &permitted) != 0) return false;
  const krb5_enctype* each = permitted;
  while (*each != ENCTYPE_NULL && *each != type) ++each;
  const bool found = *each != ENCTYPE_NULL;
  krb5_free_enctypes(context, permitted);
  return found;
}

// Returns 0 if there is such a key, KRB5_KT_END if there is none, or the error of reading.
krb5_error_code FindUsableKey(krb5_context context, const std::string& name) {
  krb5_keytab keytab = nullptr;
  if (const krb5_error_code error = krb5_kt_resolve(context, name.c_str(), &keytab)) return error;
  const absl::Cleanup close = [&] { krb5_kt_close(context, keytab); };
  krb5_kt_cursor cursor = nullptr;
  if (const krb5_error_code error = krb5_kt_start_seq_get(context, keytab, &cursor)) return error;
  const absl::Cleanup end = [&] { krb5_kt_end_seq_get(context, keytab, &cursor); };
  while (true) {
    krb5_keytab_entry entry = {};
    if (const krb5_error_code error = krb5_kt_next_entry(context, keytab, &entry, &cursor)) return error;
    const bool usable = IsPermittedKeyType(context, entry.key.enctype);
    krb5_free_keytab_entry_contents(context, &entry);
    if (usable) return 0;
  }
}

}  // namespace

Keytab::~Keytab() {
  OM_uint32 minor = 0;
  if (credential_ != GSS_C_NO_CREDENTIAL) gss_release_cred(&minor, &credential_);
}

std::optional<Failure> Keytab::Open(const std::string& path) {
  const std::string remedy = "pass --zookeeper-keytab a file that this user can read, from kadmin's 'ktadd zookeeper/HOST'";
  std::error_code unreadable;
  if (!std::filesystem::is_regular_file(path, unreadable)) {
    return KerberosFailure("cannot read the keytab " + path + ": " + (unreadable ? unreadable.message() : "not a regular file"),
                           remedy);
  }
  if (std::optional<Failure> failure = CheckSecretFile(path)) return failure;

  krb5_context context = nullptr;
  if (const krb5_error_code error = krb5_init_context(&context)) {
    return KerberosFailure("cannot set up Kerberos: " + KerberosErrorText(nullptr, error),
                           "correct /etc/krb5.conf, or the file that KRB5_CONFIG names");
  }
  const absl::Cleanup release = [context] { krb5_free_context(context); };
  const std::string name = "FILE:" + path;
  if (const krb5_error_code error = FindUsableKey(context, name)) {
    return KerberosFailure(error == KRB5_KT_END ? "the keytab " + path + " has no key of a permitted encryption type"
                                                : "cannot read the keytab " + path + ": " + KerberosErrorText(context, error),
                           remedy);
  }
  if (ConfiguredRealm(context).empty()) {
    return KerberosFailure("Kerberos has no default realm",
                           "set default_realm under [libdefaults] in /etc/krb5.conf, or in the file that KRB5_CONFIG names");
  }

  gss_key_value_element_desc element = {"keytab", name.c_str()};
  const gss_key_value_set_desc store = {1, &element};
  OM_uint32 minor = 0;
  const OM_uint32 major = gss_acquire_cred_from(&minor, GSS_C_NO_NAME, GSS_C_INDEFINITE, gss_mech_set_krb5, GSS_C_ACCEPT, &store,
                                                &credential_, nullptr, nullptr);
  if (major == GSS_S_COMPLETE) return std::nullopt;
  return KerberosFailure("cannot use the keytab " + path + ": " + KerberosErrorText(context, static_cast<krb5_error_code>(minor)),
                         remedy);
}

std::string DefaultKerberosRealm() {
  krb5_context context = nullptr;
  if (krb5_init_context(&context) != 0) return "";
  std::string realm = ConfiguredRealm(context);
  krb5_free_context(context);
  return realm;
}

}  // namespace bramah::net_real
