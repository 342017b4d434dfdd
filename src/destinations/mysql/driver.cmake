meshmq_driver(mysql driver.cpp "libmariadb;openssl")
