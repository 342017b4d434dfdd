// The one translation unit that holds Boost.URL, which comes as headers.
#include <boost/url/src.hpp>
