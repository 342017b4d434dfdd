"""Brokers, loads and fleets that the benchmark programs share."""
