#include "ui/pages/page.h"

#include <zlib.h>

#include <new>
#include <string_view>

#include "ui/pages/page_template.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::inline ui {

std::string RenderPage(const nlohmann::ordered_json& data) {
  const std::string text = JsonText(data);
  uLongf size = compressBound(text.size());
  std::string packed(size, '\0');
  const int status =
      compress(reinterpret_cast<Bytef*>(packed.data()), &size, reinterpret_cast<const Bytef*>(text.data()), text.size());
  if (status != Z_OK) throw std::bad_alloc();  // the only failure with a buffer of this size
  packed.resize(size);
  constexpr std::string_view kPlace = "@data@";
  std::string page(kPageTemplate);
  return page.replace(page.find(kPlace), kPlace.size(), Base64(packed));
}

}  // namespace bramah::inline ui
