// The driver of LDAP, on OpenLDAP's libldap. The node's Stream carries the bytes, because the library's own
// handshake of TLS cannot be broken off.

#include <ldap.h>
#include <openldap.h>

#include <cerrno>

#include "db/driver.hpp"

namespace meshmq::db {

namespace {

void unbind(LDAP* handle) {
  ldap_unbind_ext(handle, nullptr, nullptr);
}

/// One connection, which is bound as one entry at a time. Never moved: the library has its address.
class Directory {
 public:
  Result<void> connect(Network& network, const Server& server, const std::string& address) {
    handle_.reset();
    broken_.reset();
    auto stream = network.dial(server, address);
    if (!stream) return error_of(stream);
    stream_ = std::move(*stream);
    LDAP* handle = nullptr;
    if (const int code = ldap_init_fd(stream_->descriptor(), LDAP_PROTO_EXT, "ldap://", &handle); code != 0)
      return error(code);
    handle_.reset(handle);
    const int version = LDAP_VERSION3;
    ldap_set_option(handle, LDAP_OPT_PROTOCOL_VERSION, &version);
    ldap_set_option(handle, LDAP_OPT_REFERRALS, LDAP_OPT_OFF);
    Sockbuf* buffer = nullptr;
    ldap_get_option(handle, LDAP_OPT_SOCKBUF, &buffer);
    static Sockbuf_IO transport{attach, nullptr, control, read, write, nullptr};
    ber_sockbuf_add_io(buffer, &transport, LBER_SBIOD_LEVEL_PROVIDER, this);
    return {};
  }

  bool connected() const { return handle_ != nullptr; }

  /// The result code.
  int bind(const std::string& dn, std::string password) {
    berval secret{password.size(), password.data()};
    return ldap_sasl_bind_s(handle_.get(), dn.c_str(), LDAP_SASL_SIMPLE, &secret, nullptr, nullptr, nullptr);
  }

  /// Two entries are enough to know that there is more than one.
  Result<Rows> search(Query query) {
    std::vector<char*> attributes(query.fields.size() + 1);
    for (std::size_t i = 0; i < query.fields.size(); ++i) attributes[i] = query.fields[i].data();
    LDAPMessage* first = nullptr;
    const int code = ldap_search_ext_s(handle_.get(), query.text.c_str(), LDAP_SCOPE_SUBTREE,
                                       query.arguments.at(0)->c_str(), attributes.data(), 0, nullptr, nullptr,
                                       nullptr, 2, &first);
    const Owned<LDAPMessage, ldap_msgfree> messages(first);
    if (code == LDAP_NO_SUCH_OBJECT) return Rows{};
    if (code == LDAP_INVALID_DN_SYNTAX) return fail(Errc::invalid_argument, ldap_err2string(code));
    if (code != LDAP_SUCCESS && code != LDAP_SIZELIMIT_EXCEEDED) return error(code);
    Rows rows;
    for (LDAPMessage* entry = ldap_first_entry(handle_.get(), first); entry != nullptr;
         entry = ldap_next_entry(handle_.get(), entry))
      rows.push_back(row_of(entry, query.fields));
    if (code == LDAP_SIZELIMIT_EXCEEDED && rows.size() < 2)
      return fail(Errc::invalid_argument, ldap_err2string(code));
    return rows;
  }

  tl::unexpected<Error> error(int code) const {
    const bool is_down = LDAP_API_ERROR(code) || code == LDAP_BUSY || code == LDAP_UNAVAILABLE;
    return tl::unexpected(
        broken_.value_or(Error{is_down ? Errc::unreachable : Errc::refused, ldap_err2string(code)}));
  }

 private:
  Row row_of(LDAPMessage* entry, const std::vector<std::string>& attributes) const {
    const Owned<char, ldap_memfree> dn(ldap_get_dn(handle_.get(), entry));
    Row row{Cell{dn ? dn.get() : ""}};
    for (const std::string& name : attributes) {
      const Owned<berval*, ldap_value_free_len> values(
          ldap_get_values_len(handle_.get(), entry, name.c_str()));
      Cell& cell = row.emplace_back();
      for (berval** value = values.get(); value != nullptr && *value != nullptr; ++value)
        cell.emplace_back((*value)->bv_val, (*value)->bv_len);
    }
    return row;
  }

  ber_slen_t break_off(const Error& why) {
    if (!broken_) broken_ = why;
    errno = ECONNRESET;
    return -1;
  }

  // --- the library's callbacks
  static int attach(Sockbuf_IO_Desc* layer, void* self) {
    layer->sbiod_pvt = self;
    return 0;
  }
  /// Told that data is ready, the library reads instead of waiting by itself.
  static int control(Sockbuf_IO_Desc*, int option, void*) { return option == LBER_SB_OPT_DATA_READY ? 1 : 0; }
  static ber_slen_t read(Sockbuf_IO_Desc* layer, void* bytes, ber_len_t size) {
    auto& self = *static_cast<Directory*>(layer->sbiod_pvt);
    const auto count = self.stream_->read({static_cast<char*>(bytes), size});
    return count ? static_cast<ber_slen_t>(*count) : self.break_off(count.error());
  }
  static ber_slen_t write(Sockbuf_IO_Desc* layer, void* bytes, ber_len_t size) {
    auto& self = *static_cast<Directory*>(layer->sbiod_pvt);
    const auto sent = self.stream_->write({static_cast<char*>(bytes), size});
    return sent ? static_cast<ber_slen_t>(size) : self.break_off(sent.error());
  }

  std::unique_ptr<Stream> stream_;
  std::optional<Error> broken_;
  Owned<LDAP, unbind> handle_;
};

class LdapConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override {
    return network().first_of(options().servers, std::bind_front(&LdapConnection::connect, this));
  }

  Result<Rows> run(const Query& query) override { return searches_.search(query); }

  Result<bool> accepts(const std::string& dn, const std::string& password) override {
    // A server may answer such a bind with success [RFC 4513 5.1.2].
    if (dn.empty() || password.empty()) return false;
    if (!binds_.connected()) {
      if (auto done = binds_.connect(network(), server_, address_); !done) return error_of(done);
    }
    const int code = binds_.bind(dn, password);
    // Servers have several codes for a locked account.
    const bool refused = code == LDAP_INVALID_CREDENTIALS || code == LDAP_INAPPROPRIATE_AUTH ||
                         code == LDAP_UNWILLING_TO_PERFORM || code == LDAP_CONSTRAINT_VIOLATION;
    if (code != LDAP_SUCCESS && !refused) return binds_.error(code);
    return !refused;
  }

 private:
  Result<void> connect(const Server& server, const std::string& address) {
    server_ = server;
    address_ = address;
    if (auto done = searches_.connect(network(), server, address); !done) return done;
    const int code = searches_.bind(options().username, options().password);
    if (code == LDAP_INVALID_CREDENTIALS)
      return fail(Errc::refused, "bind failed with auth.ldap.bind_dn and auth.ldap.bind_password");
    if (code != LDAP_SUCCESS) return searches_.error(code);
    return {};
  }

  Server server_;
  std::string address_;
  Directory searches_;
  Directory binds_;  ///< of clients, whose rights must not become those of searches
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  // The library's first call sets up its globals.
  int version = 0;
  ldap_get_option(nullptr, LDAP_OPT_PROTOCOL_VERSION, &version);
  return &driver_of<LdapConnection>;
}

}  // namespace meshmq::db
