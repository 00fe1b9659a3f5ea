#include "net_real/transport/handshakes.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <deque>
#include <string_view>
#include <system_error>

#include "asio/buffer.hpp"
#include "asio/post.hpp"
#include "asio/write.hpp"
#include "net_real/base/clock.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

constexpr Duration kFarewellMax = kSecond;  // for the peer to read why it is refused
constexpr size_t kReadBytes = 16 << 10;

// So many are under way, unless their peers are slower than this: who is far away keeps nobody waiting.
constexpr size_t kTurns = 64;
constexpr Duration kSlow = 50 * kMillisecond;
constexpr size_t kWaitingMax = 1'024;

// A socket on its way from one loop to another.
class Loose {
 public:
  explicit Loose(tcp::socket socket) {
    std::error_code error;
    const tcp::endpoint local = socket.local_endpoint(error);
    if (!error) protocol_ = local.protocol();
    if (socket.is_open()) fd_ = socket.release(error);
  }
  Loose(const Loose&) = delete;
  ~Loose() {
    if (fd_ >= 0) close(fd_);
  }
  tcp::socket Bind(asio::io_context& io) {
    tcp::socket socket(io);
    std::error_code error;
    if (fd_ >= 0) socket.assign(protocol_, fd_, error);
    if (fd_ >= 0 && !error) fd_ = -1;
    return socket;
  }

 private:
  tcp protocol_ = tcp::v4();
  int fd_ = -1;
};

// What a client says first: a record of TLS that holds a handshake. As the length of a frame that would be above 64 KiB, and a first
// frame has 4 KiB at most.
bool IsTls(std::string_view first) { return first[0] == 0x16 && first[1] == 0x03 && first[2] != 0; }
constexpr size_t kTellingBytes = 3;

}  // namespace

struct Handshakes::Queue {
  size_t under_way = 0;
  std::deque<std::shared_ptr<Handshake>> waiting;  // the latest is the last
};

// Lives on the thread that does the work, kept alive by its pending operations.
class Handshakes::Handshake : public std::enable_shared_from_this<Handshake> {
 public:
  Handshake(tcp::socket socket, std::shared_ptr<SSL_CTX> context, asio::io_context& io, std::shared_ptr<Queue> queue, Done done)
      : socket_(std::move(socket)),
        context_(std::move(context)),
        io_(io),
        limit_(io),
        slow_(io),
        queue_(std::move(queue)),
        done_(std::move(done)) {}

  // `hurries`: it does not wait for its turn.
  void Begin(TlsFilter::End end, std::weak_ptr<const void> asker, bool hurries) {
    asker_ = std::move(asker);
    end_ = end;
    std::error_code ignored;
    socket_.non_blocking(true, ignored);
    limit_.expires_at(ToTimePoint(Now() + kPatience));
    limit_.async_wait([self = shared_from_this()](std::error_code error) {
      if (!error) self->Fail("the handshake timed out; check whether the peer is overloaded or unreachable");
    });
    if (end != TlsFilter::End::kDials) {
      socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](std::error_code error) {
        if (!error) self->Listen();
      });
    } else {
      hurries ? Take() : Join();
    }
  }

 private:
  // Plaintext costs nothing, and waits for nobody.
  void Listen() {
    std::array<char, kTellingBytes> first;
    const ssize_t got = recv(socket_.native_handle(), first.data(), first.size(), MSG_PEEK);
    if (got != static_cast<ssize_t>(first.size()) || !IsTls({first.data(), first.size()})) return Take();
    Join();
  }

  void Join() {
    std::deque<std::shared_ptr<Handshake>>& waiting = queue_->waiting;
    while (!waiting.empty() && waiting.front()->asker_.expired()) {
      waiting.front()->Close();
      waiting.pop_front();
    }
    waiting.push_back(shared_from_this());
    if (end_ != TlsFilter::End::kDials && waiting.size() > kWaitingMax) {
      const std::shared_ptr<Handshake> oldest = std::move(waiting.front());
      waiting.pop_front();
      oldest->Fail("too many handshakes were in progress; no action is needed, because clients retry");
    }
    TakeTurns(io_, queue_);
  }

  static void TakeTurns(asio::io_context& io, const std::shared_ptr<Queue>& queue) {
    while (queue->under_way < kTurns && !queue->waiting.empty()) {
      const std::shared_ptr<Handshake> next = std::move(queue->waiting.back());
      queue->waiting.pop_back();
      if (next->done_ == nullptr || next->asker_.expired()) continue;  // it has waited too long
      ++queue->under_way;
      next->has_turn_ = true;
      asio::post(io, [next] { next->TakeTurn(); });
    }
  }

  void TakeTurn() {
    pollfd state{socket_.native_handle(), POLLRDHUP, 0};
    if (poll(&state, 1, 0) > 0)
      return Fail("the peer disconnected while its handshake was queued; no action is needed, because clients retry");
    slow_.expires_at(ToTimePoint(Now() + kSlow));
    slow_.async_wait([self = shared_from_this()](std::error_code error) {
      if (!error) self->EndTurn();
    });
    Take();
  }

  void EndTurn() {
    if (!std::exchange(has_turn_, false)) return;
    slow_.cancel();
    --queue_->under_way;
    TakeTurns(io_, queue_);
  }

  void Read() {
    socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](std::error_code error) {
      if (!error) self->Take();
    });
  }

  void Take() {
    if (end_ == TlsFilter::End::kDials && security_.filter == nullptr) {
      security_.filter = std::make_unique<TlsFilter>(context_.get(), end_);
      Write();
      return Read();
    }
    std::array<char, kReadBytes> input;
    std::error_code error;
    const size_t got = socket_.read_some(asio::buffer(input), error);
    if (error == asio::error::would_block || error == asio::error::interrupted) return Read();
    if (error) return Fail("the peer closed the connection before identifying itself; see its log");
    if (done_ == nullptr) return Read();  // a peer that is refused may have more to say
    const std::string_view bytes(input.data(), got);
    security_.filter == nullptr ? TakeFirst(bytes) : TakeSealed(bytes);
  }

  void TakeFirst(std::string_view bytes) {
    security_.heard.append(bytes);
    if (security_.heard.size() < kTellingBytes) return Read();
    if (!IsTls(security_.heard)) return Finish();
    security_.filter = std::make_unique<TlsFilter>(context_.get(), end_);
    TakeSealed(std::exchange(security_.heard, std::string()));
  }

  void TakeSealed(std::string_view bytes) {
    const std::string fault = security_.filter->Open(bytes, [this](std::string_view plain) {
      security_.heard.append(plain);
      return true;
    });
    Write();
    if (!fault.empty()) return Fail(fault, /*refused=*/true);
    if (!security_.filter->ready()) return Read();
    security_.peer = security_.filter->PeerIdentity();
    Finish();
  }

  // What a handshake says has room in the buffers of a new socket.
  void Write() {
    std::error_code ignored;
    asio::write(socket_, asio::buffer(security_.filter->Sealed()), ignored);
  }

  // Hands over the result.
  void Finish() {
    limit_.cancel();
    EndTurn();
    std::exchange(done_, nullptr)(std::move(socket_), std::move(security_));
  }

  // Tells the result, and goes on reading, for unread bytes would turn the close into a reset, which takes from the peer what it
  // has not read yet.
  void Fail(const std::string& fault, bool refused = false) {
    if (done_ == nullptr) return Close();
    EndTurn();
    Security failed;
    failed.fault = fault;
    failed.refused = refused;
    std::exchange(done_, nullptr)(tcp::socket(socket_.get_executor()), std::move(failed));
    std::error_code ignored;
    socket_.shutdown(tcp::socket::shutdown_send, ignored);
    limit_.expires_at(ToTimePoint(Now() + kFarewellMax));
    limit_.async_wait([self = shared_from_this()](std::error_code error) {
      if (!error) self->Close();
    });
    Read();
  }

  void Close() {
    std::error_code ignored;
    limit_.cancel();
    socket_.close(ignored);
  }

  tcp::socket socket_;
  Security security_;
  const std::shared_ptr<SSL_CTX> context_;
  asio::io_context& io_;
  BootTimer limit_;
  BootTimer slow_;
  const std::shared_ptr<Queue> queue_;
  TlsFilter::End end_ = TlsFilter::End::kAccepts;
  std::weak_ptr<const void> asker_;
  bool has_turn_ = false;
  Done done_;  // null: it has been told
};

Handshakes::Handshakes(asio::io_context& home, Where where)
    : where_(where),
      home_(home),
      own_io_(where == Where::kHere ? nullptr : std::make_unique<asio::io_context>(1)),
      worker_(own_io_ == nullptr ? home : *own_io_),
      queue_(std::make_shared<Queue>()) {
  if (own_io_ == nullptr) return;
  work_.emplace(asio::make_work_guard(worker_));
  thread_ = std::thread([this] { worker_.run(); });
}

Handshakes::~Handshakes() {
  if (own_io_ != nullptr) {
    own_io_->stop();
    thread_.join();
  }
  queue_->waiting.clear();  // they own the queue, too
}

void Handshakes::Dial(tcp::socket socket, std::shared_ptr<SSL_CTX> context, const std::weak_ptr<const void>& asker, Done done) {
  Start(std::move(socket), std::move(context), TlsFilter::End::kDials, asker, std::move(done));
}

void Handshakes::Accept(tcp::socket socket, std::shared_ptr<SSL_CTX> context, Done done, TlsFilter::End end) {
  Start(std::move(socket), std::move(context), end, alive_, std::move(done));
}

// What a replica dials is to other replicas.
void Handshakes::Start(tcp::socket socket, std::shared_ptr<SSL_CTX> context, TlsFilter::End end, std::weak_ptr<const void> asker,
                       Done done) {
  const bool hurries = where_ == Where::kOwnThread;
  const auto back = [&home = home_, alive = std::weak_ptr<char>(alive_), done = std::move(done)](tcp::socket worked, Security security) {
    auto loose = std::make_unique<Loose>(std::move(worked));
    asio::post(home, [&home, alive, done, loose = std::move(loose), security = std::move(security)]() mutable {
      if (!alive.expired()) done(loose->Bind(home), std::move(security));
    });
  };
  auto loose = std::make_unique<Loose>(std::move(socket));
  asio::post(worker_, [&worker = worker_, queue = queue_, loose = std::move(loose), context = std::move(context), end, hurries,
                       asker = std::move(asker), back]() mutable {
    std::make_shared<Handshake>(loose->Bind(worker), std::move(context), worker, queue, back)->Begin(end, std::move(asker), hurries);
  });
}

}  // namespace bramah::net_real
