#include "bramah/internal/pages/page.h"

#include <zlib.h>

#include <new>
#include <string_view>

#include "bramah/internal/command_line/json_text.h"
#include "bramah/internal/command_line/text.h"
#include "bramah/internal/pages/page_template.h"

namespace bramah::cli {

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

}  // namespace bramah::cli
