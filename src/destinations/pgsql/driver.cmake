meshmq_driver(pgsql driver.cpp "libpq>=14")
