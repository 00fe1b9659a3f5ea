// bramah cell tls: lets a cell that `cell up` runs go from plaintext to TLS, or back, while it serves.
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/cert/tls_text.h"
#include "cli/client/cell_status.h"
#include "cli/local_cell/local_cell.h"
#include "cli/local_cell/verbs.h"
#include "core/wire/wire.pb.h"
#include "net_real/query/status.h"
#include "net_real/tls/tls_directory.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"

namespace bramah::cli {
namespace {

using net_real::TlsDirectory;
using net_real::TlsMode;
using nlohmann::json;
using nlohmann::ordered_json;

struct Step {
  std::string mode;
  const char* told;  // follows "the replicas now"
};

// Replicas in neighbouring modes understand each other, those in the first and the last do not.
const std::array<Step, 3> kSteps = {{{NameOf(TlsMode::kAccept), "accept both TLS and plaintext"},
                                     {NameOf(TlsMode::kDial), "use TLS with each other, and still accept plaintext"},
                                     {NameOf(TlsMode::kRequire), "accept only TLS"}}};

size_t PositionOf(const std::string& mode) {
  const auto step = std::find_if(kSteps.begin(), kSteps.end(), [&mode](const Step& each) { return each.mode == mode; });
  return static_cast<size_t>(step - kSteps.begin());
}

bool Runs(const json& cell, uint32_t id) { return StateIn(cell, id) == "running"; }

// Whether a master serves and has a connection to all that run, so that one of them may be missed for a moment.
bool IsWhole(const json& cell, const CellStatus& status) {
  if (status.phase != "serving") return false;
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    if (!replica.reachable) return false;
    if (replica.reply.member() != status.master) continue;
    for (const v1::MemberState& member : replica.reply.members()) {
      if (!member.leads() && !member.reached() && Runs(cell, member.id())) return false;
    }
  }
  return true;
}

class TlsMove {
 public:
  TlsMove(const Context& context, const std::string& directory) : context_(Patient(context)), local_(context_, directory) {}

  std::optional<Failure> Run(const std::string& mode) {
    ordered_json order = {{"do", "authorize"}};
    if (context_.principal_given) order["principal"] = context_.principal;
    if (auto failure = local_.Tell(order, &cell_)) return failure;
    if (auto failure = CertifyAll()) return failure;
    if (auto failure = OpenTlsOf(cell_, context_)) return failure;
    // The present mode first: the step to it may have been interrupted.
    const size_t end = PositionOf(mode);
    for (size_t at = PositionOf(cell_.at("mode"));; at < end ? ++at : --at) {
      bool news = at == end;
      if (auto failure = Enter(kSteps[at].mode, &news)) return failure;
      if (news) Tell(std::string("the replicas now ") + kSteps[at].told);
      if (at == end) return std::nullopt;
    }
  }

  int Show() const {
    if (context_.json) {
      std::printf("%s\n", JsonText(cell_, 2).c_str());
      return net_real::kExitOk;
    }
    if (cell_.at("mode") != kSteps.back().mode) ShowPlaintext();
    std::printf("export BRAMAH_TLS=%s\n", Quoted(context_.tls_directory).c_str());
    return net_real::kExitOk;
  }

 private:
  // Replicas look at their files now and then.
  static Context Patient(Context context) {
    context.timeout += TlsDirectory::kLookEvery;
    return context;
  }

  void Tell(const std::string& news) const {
    if (context_.json) return;
    std::printf("%s\n", news.c_str());
    std::fflush(stdout);
  }

  // Those that began without certificates, one after the other; the master last, so that clients have to find another one once.
  std::optional<Failure> CertifyAll() {
    uint32_t master = 0;
    if (ChooseBare(master) == 0) return std::nullopt;
    if (auto failure = AwaitWhole(&master)) return failure;
    while (const uint32_t id = ChooseBare(master)) {
      const auto certified = [id](const json& now) { return Runs(now, id) && IsCertified(now, id); };
      if (auto failure = local_.TellUntil({{"do", "certify"}, {"replica", id}}, certified, &cell_)) return failure;
      if (auto failure = AwaitWhole(&master)) return failure;
      Tell("replica " + std::to_string(id) + " was restarted with a certificate");
    }
    return std::nullopt;
  }

  static bool IsCertified(const json& cell, uint32_t id) {
    const json& replicas = cell.at("replicas");
    return std::any_of(replicas.begin(), replicas.end(),
                       [id](const json& replica) { return replica.at("id") == id && replica.contains("certified"); });
  }

  // 0: there is none.
  uint32_t ChooseBare(uint32_t master) const {
    uint32_t chosen = 0;
    for (const json& replica : cell_.at("replicas")) {
      const bool bare = replica.at("pid") != 0 && !replica.contains("certified");
      if (bare && (chosen == 0 || chosen == master)) chosen = replica.at("id");
    }
    return chosen;
  }

  std::optional<Failure> AwaitWhole(uint32_t* master) {
    const auto whole = [&](const json& now) {
      Context asker = context_;
      if (OpenTlsOf(now, asker).has_value()) return false;
      const CellStatus status = AskCell(RunningEndpoints(now), kStatusPatience, asker.tls);
      *master = status.master;
      return IsWhole(now, status);
    };
    std::optional<Failure> failure = local_.TellUntil({{"do", "status"}}, whole, &cell_);
    if (failure.has_value() && failure->code == "not_done") {
      failure->cause = "cannot restart a replica safely: no serving master reaches all running replicas";
      failure->remedy = "see 'bramah cell status', then retry";
    }
    return failure;
  }

  // Those that do not run will do as the others when they do. `waited`: set if some that run did not do so yet.
  std::optional<Failure> Enter(const std::string& mode, bool* waited) {
    const json before = cell_;
    for (const json& replica : before.at("replicas")) {
      const uint32_t id = replica.at("id");
      std::string problem;
      const auto follows = [&](const json& now) {
        if (!Runs(now, id)) return true;
        const v1::TlsState state = net_real::AskStatus({EndpointIn(now, id)}, kStatusPatience, context_.tls).front().reply.tls();
        problem = state.problem();
        *waited = *waited || state.mode() != mode;
        return state.mode() == mode;
      };
      std::optional<Failure> failure = local_.TellUntil({{"do", "speak"}, {"mode", mode}}, follows, &cell_);
      if (failure.has_value() && !problem.empty()) {
        failure->cause = "replica " + std::to_string(id) + " keeps its previous settings: " + problem;
      }
      if (failure.has_value()) return failure;
    }
    return std::nullopt;
  }

  // Who is to be given certificates before TLS can be required.
  void ShowPlaintext() const {
    std::vector<v1::PlaintextPeer> peers =
        PlaintextPeers(net_real::AskStatus(RunningEndpoints(cell_), kStatusPatience, context_.tls));
    std::erase_if(peers, [](const v1::PlaintextPeer& peer) { return peer.member() != 0; });
    if (peers.empty()) return;
    std::printf("clients in plaintext: %s; give them BRAMAH_TLS before 'bramah cell tls require'\n", PlaintextText(peers).c_str());
  }

  Context context_;  // with the certificate of the cell's user, when all replicas have theirs
  const LocalCell local_;
  json cell_;
};

int RunCellTls(const Context& context, const std::string& directory, const std::string& mode) {
  TlsMove move(context, directory);
  const std::optional<Failure> failure = move.Run(mode);
  return failure.has_value() ? Report(context, *failure) : move.Show();
}

}  // namespace

void AddCellTlsVerb(CLI::App& cell, Context& context) {
  CLI::App* verb = cell.add_subcommand("tls", "Advance or roll back the local cell's TLS mode while it serves");
  const auto directory = std::make_shared<std::string>();
  const auto mode = std::make_shared<std::string>();
  AddDirectoryOption(*verb, directory.get());
  verb->add_option("MODE", *mode, "accept: allow plaintext and TLS; dial: also use TLS between replicas; require: allow only TLS")
      ->required()
      ->check(CLI::IsMember({kSteps[0].mode, kSteps[1].mode, kSteps[2].mode}))
      ->type_name("MODE");
  verb->callback([directory, mode, &context] {
    context.run = [directory, mode, &context] { return RunCellTls(context, *directory, *mode); };
  });
}

}  // namespace bramah::cli
