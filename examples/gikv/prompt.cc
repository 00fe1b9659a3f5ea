#include "prompt.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <iostream>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "progress.h"

namespace gikv {
namespace {

constexpr int kWorkers = 10;
constexpr absl::Duration kPatience = absl::Seconds(30);
constexpr size_t kValueBytesMax = 32'000;  // a message holds 64 KB

absl::Status Wrong(const std::string& what) { return absl::InvalidArgumentError(what); }

// Three at most: the last one is the rest of the line.
std::vector<std::string> WordsOf(absl::string_view line) {
  std::vector<std::string> words;
  while (!(line = absl::StripAsciiWhitespace(line)).empty()) {
    words.emplace_back(line.substr(0, words.size() == 2 ? line.npos : line.find_first_of(" \t")));
    line.remove_prefix(words.back().size());
  }
  return words;
}

// The one argument of a command, from 1 to `most`, or `usual` if there is none. 0: it is something else.
int NumberIn(const std::vector<std::string>& words, int usual, int most) {
  if (words.size() == 1) return usual;
  int number = 0;
  return words.size() == 2 && absl::SimpleAtoi(words[1], &number) && number >= 1 && number <= most ? number : 0;
}

}  // namespace

struct Prompt::Command {
  std::string name;
  std::string arguments;
  std::string help;
  Report (Prompt::*work)(const Words&);
};

const std::vector<Prompt::Command>& Prompt::Commands() {
  static const std::vector<Command> commands = {
      {"start", "[WORKERS]", "starts three masters and the workers (default: ten)", &Prompt::Begin},
      {"ls", "", "shows the masters and the workers", &Prompt::List},
      {"put", "KEY VALUE", "the value is the rest of the line", &Prompt::Put},
      {"get", "KEY", "shows the value", &Prompt::Get},
      {"delete", "KEY", "removes the value", &Prompt::Delete},
      {"add", "-m | -v", "adds a master, or a worker", &Prompt::Add},
      {"kill", "-m | -p WORKER | -v WORKER",
       "kills the master, the primary of a worker, or its view server, and with it the worker", &Prompt::Kill},
      {"forget", "WORKER", "discards the records that only this dead worker had", &Prompt::ForgetWorker},
      {"bench", "[SECONDS]", "measures puts and gets", &Prompt::Bench},
      {"help", "", "shows this", &Prompt::Help},
      {"exit", "", "ends everything that was started here", nullptr},
  };
  return commands;
}

Prompt::Prompt()
    : running_(RunHere([this](bramah::SimulatedHost& host, const Launcher& launcher) {
        auto user = std::make_unique<User>(host, launcher);
        user_ = user.get();
        return user;
      })) {}

bool Prompt::Do(const std::string& line) {
  const Words words = WordsOf(line);
  if (words.empty()) return true;
  const auto command = std::find_if(Commands().begin(), Commands().end(), [&](const Command& one) { return one.name == words[0]; });
  if (command == Commands().end()) {
    std::cout << "there is no command '" << words[0] << "'; help shows them all" << std::endl;
    return true;
  }
  if (command->work == nullptr) return false;
  const Report report = (this->*command->work)(words);
  const std::string text = report.ok() ? *report : std::string(report.status().message());
  if (!text.empty()) std::cout << text << std::endl;
  return true;
}

Report Prompt::Help(const Words&) {
  return absl::StrJoin(Commands(), "\n", [](std::string* out, const Command& command) {
    absl::StrAppendFormat(out, "%-34s %s", absl::StrCat(command.name, " ", command.arguments), command.help);
  });
}

// ---------------------------------------------------------------------------------------------------------------- processes

Report Prompt::Begin(const Words& words) {
  const int workers = NumberIn(words, kWorkers, 100);
  if (workers == 0) return Wrong("start takes a number of workers, 1 to 100");
  return cluster_.Start(workers);
}

Report Prompt::List(const Words& words) {
  if (words.size() != 1) return Wrong("ls takes no arguments; 'bramah ls /ls/local/GIKV' in a shell shows the files in the cell");
  return cluster_.List();
}

Report Prompt::Add(const Words& words) {
  if (words.size() == 2 && words[1] == "-m") return cluster_.AddMaster();
  if (words.size() == 2 && words[1] == "-v") return cluster_.AddWorker();
  return Wrong("add -m adds a master, add -v a worker");
}

Report Prompt::Kill(const Words& words) {
  if (words.size() == 2 && words[1] == "-m") return cluster_.KillMaster();
  int worker = 0;
  if (words.size() == 3 && absl::SimpleAtoi(words[2], &worker)) {
    if (words[1] == "-p") return cluster_.KillPrimary(worker);
    if (words[1] == "-v") return cluster_.KillViewServer(worker);
  }
  return Wrong("kill takes -m, or -p or -v with the number of a worker");
}

Report Prompt::ForgetWorker(const Words& words) {
  int worker = 0;
  if (words.size() != 2 || !absl::SimpleAtoi(words[1], &worker))
    return Wrong("forget takes the number of a worker that is leaving");
  return cluster_.Forget(worker);
}

// ---------------------------------------------------------------------------------------------------------------- keys

absl::StatusOr<Record> Prompt::Ask(size_t bytes, const std::function<void(User::Told)>& question) {
  if (bytes > kValueBytesMax) return Wrong(absl::StrCat("key and value have more than ", kValueBytesMax, " bytes; shorten them"));
  if (const absl::StatusOr<Ring> ring = cluster_.ReadRing(); !ring.ok()) return ring.status();
  const auto told = std::make_shared<std::promise<absl::StatusOr<Record>>>();
  running_.Post([&question, told] { question([told](const absl::StatusOr<Record>& record) { told->set_value(record); }); });
  absl::StatusOr<Record> record = told->get_future().get();
  if (record.ok()) return record;
  return absl::UnavailableError(absl::StrCat(record.status().message(), "; ls shows who is missing"));
}

Report Prompt::Get(const Words& words) {
  if (words.size() != 2) return Wrong("get takes a key");
  const std::string& key = words[1];
  const absl::StatusOr<Record> record = Ask(key.size(), [&](const User::Told& told) { user_->Get(key, kPatience, told); });
  if (!record.ok()) return record.status();
  if (record->version().ring() == 0 || record->deleted()) return absl::StrCat("nothing is stored as '", key, "'");
  return record->value();
}

Report Prompt::Write(const std::string& key, const std::optional<std::string>& value) {
  const absl::StatusOr<Record> record =
      Ask(key.size() + value.value_or("").size(), [&](const User::Told& told) { user_->Put(key, value, kPatience, told); });
  if (!record.ok()) return record.status();
  return "";
}

Report Prompt::Put(const Words& words) {
  if (words.size() != 3) return Wrong("put takes a key and a value");
  return Write(words[1], words[2]);
}

Report Prompt::Delete(const Words& words) {
  if (words.size() != 2) return Wrong("delete takes a key");
  return Write(words[1], std::nullopt);
}

// ---------------------------------------------------------------------------------------------------------------- speed

std::string Prompt::Measure(bool writes, absl::Duration length) {
  constexpr int kAtOnce = 64;
  constexpr int kKeys = 1000;
  std::atomic<int> under_way = kAtOnce;
  uint64_t answers = 0;  // this and the next on the thread of the user
  uint64_t asked = 0;
  const absl::Time until = absl::Now() + length;
  std::function<void()> next = [&] {
    const std::string key = absl::StrCat("bench ", asked++ % kKeys);  // no key that is typed has a blank
    const User::Told told = [&](const absl::StatusOr<Record>& record) {
      if (record.ok()) ++answers;
      if (absl::Now() < until) return next();
      --under_way;
    };
    writes ? user_->Put(key, std::string(100, 'x'), kPatience, told) : user_->Get(key, kPatience, told);
  };
  for (int i = 0; i < kAtOnce; ++i) running_.Post(next);
  const std::string what = writes ? "puts" : "gets";
  WaitFor("the " + what, [&] { return under_way == 0; }, absl::InfiniteDuration()).IgnoreError();
  return absl::StrFormat("%s per second, %d at a time, 100 bytes each: %.0f%s", what, kAtOnce,
                         static_cast<double>(answers) / absl::ToDoubleSeconds(length),
                         answers == asked ? "" : absl::StrCat("; ", asked - answers, " got no answer"));
}

Report Prompt::Bench(const Words& words) {
  const int seconds = NumberIn(words, 5, 600);
  if (seconds == 0) return Wrong("bench takes seconds, 1 to 600");
  if (const absl::StatusOr<Ring> ring = cluster_.ReadRing(); !ring.ok()) return ring.status();
  const std::string puts = Measure(true, absl::Seconds(seconds));
  return absl::StrCat(puts, "\n", Measure(false, absl::Seconds(seconds)));
}

}  // namespace gikv
