// Pages: self-contained HTML documents. One front end draws those of a run, a campaign, a comparison and others.
#ifndef BRAMAH_UI_PAGES_PAGE_H_
#define BRAMAH_UI_PAGES_PAGE_H_

#include <string>

#include "nlohmann/json.hpp"

namespace bramah::inline ui {

// The document that shows `data`, whose "page" says which kind it is (web/types.d.ts). The data is compressed and in base64, so
// no text in it can become markup. The same data gives the same bytes.
std::string RenderPage(const nlohmann::ordered_json& data);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_PAGES_PAGE_H_
