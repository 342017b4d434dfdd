meshmq_module(
  NAME node
  LAYER 3
  DEPS base topic mqtt front sasl broker cluster rule)
