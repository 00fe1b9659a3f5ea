// The front end as one HTML document. The build makes it from web/.
#ifndef BRAMAH_UI_PAGES_PAGE_TEMPLATE_H_
#define BRAMAH_UI_PAGES_PAGE_TEMPLATE_H_

#include <string_view>

namespace bramah::inline ui {

// Has "@data@" where the data of a page goes.
extern const std::string_view kPageTemplate;

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_PAGES_PAGE_TEMPLATE_H_
