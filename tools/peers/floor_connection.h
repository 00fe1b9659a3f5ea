// A connection of the floors, their logs and their clients.
#ifndef BRAMAH_TOOLS_PEERS_FLOOR_CONNECTION_H_
#define BRAMAH_TOOLS_PEERS_FLOOR_CONNECTION_H_

#include <array>
#include <asio.hpp>
#include <cstring>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace peers {

// What is sent while a handler runs leaves together.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  // Gets all bytes that are not used yet, at most 64 KiB, and returns how many it has used.
  using Take = std::function<size_t(std::string_view)>;

  explicit Connection(asio::ip::tcp::socket socket) : socket_(std::move(socket)) {
    socket_.set_option(asio::ip::tcp::no_delay(true));
  }

  // `closed` is called when there is no more to come.
  void Start(Take take, std::function<void()> closed) {
    take_ = std::move(take);
    closed_ = std::move(closed);
    Read();
  }

  void Send(std::string_view bytes) {
    out_.append(bytes);
    if (!std::exchange(writing_, true)) asio::post(socket_.get_executor(), [self = shared_from_this()] { self->Write(); });
  }

 private:
  void Read() {
    socket_.async_read_some(asio::buffer(in_) + held_, [self = shared_from_this()](std::error_code error, size_t size) {
      if (error) return self->closed_();
      self->held_ += size;
      const size_t used = self->take_({self->in_.data(), self->held_});
      self->held_ -= used;
      std::memmove(self->in_.data(), self->in_.data() + used, self->held_);
      self->Read();
    });
  }

  void Write() {
    being_written_.clear();
    std::swap(being_written_, out_);
    asio::async_write(socket_, asio::buffer(being_written_), [self = shared_from_this()](std::error_code error, size_t) {
      if (error) return;  // reading notices it, too
      self->out_.empty() ? void(self->writing_ = false) : self->Write();
    });
  }

  asio::ip::tcp::socket socket_;
  Take take_;
  std::function<void()> closed_;
  std::array<char, 1 << 16> in_ = {};
  size_t held_ = 0;  // bytes of in_
  std::string out_;
  std::string being_written_;
  bool writing_ = false;
};

// A Take that calls `received` with each whole `Record`.
template <class Record, class Received>
Connection::Take Each(Received received) {
  return [received](std::string_view bytes) {
    size_t used = 0;
    for (; bytes.size() - used >= sizeof(Record); used += sizeof(Record)) {
      Record record;
      std::memcpy(&record, &bytes[used], sizeof record);
      received(record);
    }
    return used;
  };
}

}  // namespace peers

#endif  // BRAMAH_TOOLS_PEERS_FLOOR_CONNECTION_H_
