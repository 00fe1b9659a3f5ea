// ViewServer: the process that a worker stands and falls with. It has a number for the worker and sees to it that three processes
// keep its records; which of them is the primary they settle among themselves, by the view in the cell.
#ifndef GIKV_VIEW_SERVER_H_
#define GIKV_VIEW_SERVER_H_

#include "process.h"

namespace gikv {

class ViewServer : public Process {
 public:
  using Process::Process;

 protected:
  void Opened() override;
  void Asked(const Message&) override {}
  void Look() override;

 private:
  void Begin();
  void Join();
  void Watch();
  void LookForHeirs();

  int worker_ = 0;  // 0: it has none yet
  bool serves_ = false;  // it has joined that worker in this session
  int looks_ = 0;
  int looks_without_primary_ = 0;
};

}  // namespace gikv

#endif  // GIKV_VIEW_SERVER_H_
