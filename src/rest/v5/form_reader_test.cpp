#include "rest/v5/form_reader.hpp"

#include <gtest/gtest.h>

namespace meshmq::rest::v5 {
namespace {

std::string form_part(const std::string& contents) {
  return "--xyz\r\nContent-Disposition: form-data; name=\"filename\"; filename=\"a.json\"\r\n\r\n" +
         contents + "\r\n";
}

std::string read_form(std::string_view form, std::size_t piece_bytes) {
  FormReader reader;
  std::string file;
  while (true) {
    const std::string_view piece = form.substr(0, piece_bytes);
    form.remove_prefix(piece.size());
    const auto bytes = reader.read(piece);
    if (!bytes) return "refused";
    file += *bytes;
    if (piece.empty()) return reader.filename() + ":" + file;
  }
}

TEST(FormReader, TheFileIsTheSameWhereverThePiecesEnd) {
  const std::string contents = "one\r\n\r\n--xy two\r\n";
  const std::string form = form_part(contents) + "--xyz--\r\n";
  for (std::size_t size = 1; size <= form.size(); ++size)
    EXPECT_EQ(read_form(form, size), "a.json:" + contents) << size;
}

TEST(FormReader, RefusesAnythingButOneCompleteFile) {
  for (const std::string& form : {std::string(), std::string(20000, 'x'), form_part("cut"),
                                  form_part("a") + form_part("b") + "--xyz--"})
    EXPECT_EQ(read_form(form, 50), "refused");
}

}  // namespace
}  // namespace meshmq::rest::v5
