// The front end as one HTML document. The build makes it from web/.
#ifndef BRAMAH_BRAMAH_INTERNAL_PAGES_PAGE_TEMPLATE_H_
#define BRAMAH_BRAMAH_INTERNAL_PAGES_PAGE_TEMPLATE_H_

#include <string_view>

namespace bramah::cli {

// Has "@data@" where the data of a page goes.
extern const std::string_view kPageTemplate;

}  // namespace bramah::cli

#endif  // BRAMAH_BRAMAH_INTERNAL_PAGES_PAGE_TEMPLATE_H_
