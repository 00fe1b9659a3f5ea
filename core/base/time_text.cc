#include "core/base/time_text.h"

#include <cstdlib>

namespace bramah {

std::string TimeText(Duration time) {
  if (time >= kNever / 2) return "eternity";
  Duration precision = kMillisecond;
  while (precision > 1 && time / precision == 0) precision /= 1'000;
  const Duration fraction = std::abs(time % kSecond) / precision * precision;
  std::string text = time < 0 ? "-" : "";
  text += std::to_string(std::abs(time / kSecond));
  if (fraction != 0) {
    text += '.';
    text += std::to_string(kSecond + fraction).substr(1);  // keeps the leading zeros
    text.resize(text.find_last_not_of('0') + 1);
  }
  return text + "s";
}

}  // namespace bramah
