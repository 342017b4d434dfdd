#include "admin/commands/listing.hpp"

namespace meshmq::admin {

void answer_texts(Context& context, const Call& call, Cursor<std::string> texts) {
  answer_listing(context, call, listing_of(std::move(texts), Budget::heavy_row), std::identity(), Json::raw);
}

}  // namespace meshmq::admin
