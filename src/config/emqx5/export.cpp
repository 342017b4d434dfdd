#include "config/emqx5/export.hpp"

#include <fmt/format.h>

#include <utility>

#include "base/text.hpp"
#include "config/emqx5/translator.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// An export has the contents of certificates and of the ACL file where the configuration had their paths.
class EmbeddedFiles {
 public:
  EmbeddedFiles(const Deployment& local, const Host& host) : local_(local), host_(host) {}

  /// Puts the paths back where the node has the same files. `own` is the same place in its deployment.
  void restore(hocon::Value& value, const Place& own) {
    if (const hocon::Value* rules = value.member("rules");
        rules != nullptr && has_file(own["path"], *rules)) {
      *value.member("rules") = *own["path"].value;  // the members stay sorted: enable, path, type
    } else if (has_file(own, value)) {
      value = *own.value;
    } else if (value.name.ends_with("file") && value.text.find('\n') != std::string::npos) {
      drop(value, own.path);
    }
    const std::vector<Place> elements = own.items();
    for (std::size_t i = 0; i < value.items.size(); ++i) {
      const bool is_list = value.kind == hocon::Kind::list;
      restore(value.items[i], is_list && i < elements.size()
                                  ? elements[i]
                                  : own[is_list ? std::to_string(i + 1) : value.items[i].name]);
    }
  }

  std::vector<std::string> unsupported;
  std::vector<std::string> omitted;

 private:
  bool has_file(const Place& path, const hocon::Value& contents) const {
    if (!path.is(hocon::Kind::text) || path.value->text == contents.text) return false;
    const auto bytes = host_.read(local_.locate(path.value->text, host_));
    return bytes && plain_text(*bytes) == plain_text(contents.text);
  }

  /// A private key must not appear in messages as the name of a missing file.
  void drop(hocon::Value& value, const std::string& path) {
    const bool is_needed_for_access = path.starts_with("auth") && !path.ends_with("bootstrap_file");
    (is_needed_for_access ? unsupported : omitted)
        .push_back(
            fmt::format("{}: {}: embedded files are not imported; give each node EMQX's data directory",
                        value.origin, path));
    // Without any path, TLS would fall back to the system's certificate authorities.
    value.text = path.ends_with("bootstrap_file") ? "" : "data/certs/" + path;
  }

  const Deployment& local_;
  const Host& host_;
};

}  // namespace

Result<TranslatedExport> translate_export(std::string_view cluster_hocon,
                                          const std::optional<std::string>& file, const Host& host) {
  const auto found = find_deployment(file, host);
  if (!found) return tl::unexpected(found.error());
  const auto before = deployment_with_export("", file, host);
  auto after = deployment_with_export(cluster_hocon, file, host);
  if (!before || !after) return tl::unexpected(before ? after.error() : before.error());
  EmbeddedFiles files(*before, host);
  files.restore(after->tree, {.value = &before->tree});
  const bool has_files = found->has_value() && !(*found)->layers.empty();
  TranslatedExport result{translate(*before, host), translate(*after, host),
                          has_files || after->tree.member("authorization") != nullptr};
  for (std::string& line : files.unsupported) result.after.unsupported.push_back(std::move(line));
  for (std::string& line : files.omitted) result.after.omitted.push_back(std::move(line));
  return result;
}

}  // namespace meshmq::config::emqx5
