meshmq_driver(kafka driver.cpp rdkafka)
