#pragma once
// A rule's SQL statement, parsed, and the evaluator that runs it. rule/language implements both.

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/entropy.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "mqtt/event.hpp"
#include "rule/contract/definitions.hpp"
#include "rule/contract/value.hpp"

namespace meshmq::rule {

struct Query;
class Evaluation;
class SparkplugBirths;

/// What FROM names.
struct From {
  std::vector<std::string> names{};    ///< all of them, as written
  std::vector<std::string> filters{};  ///< the topic filters
  /// The `$events/...`. Filters and sources set no bit.
  mqtt::EventMask events = 0;
  std::vector<std::string> sources{};  ///< `$bridges/mqtt:name` as `mqtt:name`
};

/// Immutable and cheap to copy; shared by all workers.
class Statement {
 public:
  /// Errors start with the position: `line 1, column 8: unknown function foo`.
  static Result<Statement> parse(std::string_view sql, Dialect dialect);

  Dialect dialect() const;
  const From& from() const;
  /// `SELECT *` without WHERE: it always matches.
  bool selects_all() const;
  bool is_foreach() const;
  /// Whether it needs Environment::births.
  bool reads_births() const;
  /// False if no result can have a column of this name.
  bool may_select(std::string_view column) const;
  const Query& query() const { return *query_; }

 private:
  explicit Statement(std::shared_ptr<const Query> parsed) : query_(std::move(parsed)) {}

  std::shared_ptr<const Query> query_;
};

/// The state of the kv_store functions, bounded by limits::store_bytes. It has no lock: to share one between
/// workers, override the functions and lock around them.
class KvStore {
 public:
  virtual ~KvStore() = default;
  /// A copy, or a missing value.
  virtual Value get(std::string_view key) const;
  /// `bytes`: the size of the value. False if the store is full.
  [[nodiscard]] virtual bool put(std::string_view key, const Value& value, std::size_t bytes);
  virtual void erase(std::string_view key);

 private:
  struct Entry {
    Value value{};
    std::size_t bytes = 0;
  };
  std::map<std::string, Entry, std::less<>> entries_;
  std::size_t bytes_ = 0;
};

using Variables = std::map<std::string, std::string, std::less<>>;

/// All that a statement can see besides its input.
struct Environment {
  std::string_view node{};
  std::string_view rule_id{};
  Now now{};
  Entropy* random = nullptr;  ///< nullptr: the functions that need it fail
  KvStore* store = nullptr;   ///< nullptr: the evaluator's own
  /// For getenv('X'), which reads `EMQXVAR_X`. The keys include that prefix.
  const Variables* variables = nullptr;
  SparkplugBirths* births = nullptr;  ///< nullptr: aliases are not resolved
  /// The columns of the results that the caller will read; nullptr: all.
  const std::vector<std::string>* read_columns = nullptr;
  /// If set, it is raised to the size of the largest text that a function decompresses.
  std::size_t* inflated_bytes = nullptr;
};

/// One for each worker; it reuses its memory.
class Evaluator {
 public:
  /// An object of columns for each time that the actions run; empty: no match. The values borrow from the
  /// evaluator, the statement, the input and the environment's texts, until the next call. A copy lasts.
  using Results = Result<std::span<const Value>>;

  Evaluator();
  ~Evaluator();
  Evaluator(Evaluator&&) noexcept;
  Evaluator& operator=(Evaluator&&) noexcept;

  /// The caller has matched the event against FROM.
  Results run(const Statement& statement, const mqtt::Event& event, const Environment& environment);
  /// The same for an object of columns.
  Results run(const Statement& statement, const Value& columns, const Environment& environment);
  /// For the SQL test routes. Columns that `context` lacks get example values, and a null column is missing.
  /// The event is `context.event` or `context.event_type`, or else the first in FROM that fits. It is no
  /// match if FROM does not name that event or topic.
  Results test(const Statement& statement, const Value& context, const Environment& environment);

 private:
  std::unique_ptr<Evaluation> evaluation_;
};

}  // namespace meshmq::rule
