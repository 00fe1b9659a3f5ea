// BackgroundWriter: prints lines on a thread of its own, so that a reader who has stalled never holds up the caller.
#ifndef BRAMAH_CLI_PROCESS_BACKGROUND_WRITER_H_
#define BRAMAH_CLI_PROCESS_BACKGROUND_WRITER_H_

#include <memory>
#include <string>

namespace bramah::cli {

class BackgroundWriter {
 public:
  // Throws std::system_error if the thread cannot start.
  explicit BackgroundWriter(int fd);
  BackgroundWriter(const BackgroundWriter&) = delete;
  // Flushes, and drops what is left.
  ~BackgroundWriter();

  // Returns at once. Only the latest hundred lines wait for a reader.
  void Print(const std::string& line);
  // Waits for the lines as long as the file can take them, but at most a second.
  void Flush();
  // Returns the errno of the first write that has failed, or 0.
  int error() const;

 private:
  struct State;
  const std::shared_ptr<State> state_;  // The thread shares it, because a blocked write outlives this object.
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_PROCESS_BACKGROUND_WRITER_H_
