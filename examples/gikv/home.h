// Home: how the primary of a worker answers for the keys whose home the worker is. The latest record of a key is at its home and
// at one other worker; after a change of the ring, or of the primary, it is looked for wherever it may be, and brought to these
// two, before anything is answered.
#ifndef GIKV_HOME_H_
#define GIKV_HOME_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cell_map.h"
#include "placement.h"
#include "process.h"
#include "records.h"
#include "replicator.h"

namespace gikv {

class Home {
 public:
  Home(Process& process, const CellMap& map, Records& records, Replicator& replicator, int worker)
      : process_(process), map_(map), records_(records), replicator_(replicator), worker_(worker) {}

  // From now on `ring` is in force, and this process the primary, as long as `holds` says so.
  void Begin(const Ring& ring, std::function<bool()> holds);
  // Whatever was under way is given up; whoever asked will ask again. It ends by itself as soon as `holds` says no.
  void End();
  bool ended() const { return holds_ == nullptr; }
  // The same ring, but some who were leaving have left.
  void Update(const Ring& ring);

  // GET or PUT. `told` hears the record when it is read or written, or the version to write with. `asker`: who repeats the
  // question is told once; empty: nobody does.
  void Ask(Message::Kind kind, const Record& record, const std::string& asker, std::function<void(const Record&)> told);
  // The home of the records wants this worker to keep them, too.
  void Store(const Message& question);
  // Whether all that this worker knows is where it belongs in that ring.
  bool Settled(uint64_t ring) const { return holds_ != nullptr && ring_.number() == ring && next_key_ == keys_.size() && moving_ == 0; }

 private:
  struct Wish {
    Message::Kind kind = Message::GET;
    Record record;
    std::string asker;
    std::function<void(const Record&)> told;
  };
  struct Search {
    std::set<int> heard;  // workers
    Record newest;
    std::vector<uint64_t> questions;
  };
  // Whether this process still may answer. If not, this ends.
  bool GoesOn();
  uint64_t AskWorker(int worker, Message question, Process::Answered answered);
  // `work`, unless this has ended by then.
  std::function<void()> InThisTurn(std::function<void()> work) const;
  void Forget(const std::vector<uint64_t>& questions);
  void Next(const std::string& key);
  void Done(const std::string& key);
  void Find(const std::string& key);
  void Fetched(const std::string& key, int worker, const Message& answer);
  // Ends the search for the key, if enough workers have been heard.
  void Conclude(const std::string& key);
  void Found(const Record& newest);
  void Write(const Record& record, const std::function<void()>& done);
  void MoveKeys();

  Process& process_;
  const CellMap& map_;
  Records& records_;
  Replicator& replicator_;
  const int worker_;

  uint64_t turn_ = 0;            // rises when everything below begins anew
  std::function<bool()> holds_;  // null: has ended
  Ring ring_;
  Placement placement_;
  uint64_t versions_ = 0;                           // given out
  std::set<std::string> settled_;                   // keys whose latest record is surely here and at the other worker
  std::map<std::string, std::deque<Wish>> wishes_;  // the first of each key is under way
  std::map<std::string, Search> searches_;          // for the latest records of keys
  std::set<uint64_t> questions_;                    // to other workers
  std::vector<std::string> keys_;                   // that were here when it began
  size_t next_key_ = 0;                             // of these, to be brought where it belongs
  int moving_ = 0;                                  // so many are on their way
  bool in_move_ = false;
};

}  // namespace gikv

#endif  // GIKV_HOME_H_
