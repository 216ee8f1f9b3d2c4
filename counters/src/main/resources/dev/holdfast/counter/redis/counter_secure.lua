-- counter_secure.lua: writes a key unchanged, so that WAIT covers it and all earlier writes.
--+ counter_history.lua
--
-- KEYS[1]  value    a counter, or the marker of counter_mark.lua
-- ARGV[1]  request  number to give back
--
-- returns  {written, request}
--          {missing, history, request}  there is no such key; see counter_history.lua
--
-- WAIT counts from the last write of its connection, so there has to be one. A missing value is written and deleted
-- again: a key that stayed with a short TTL would take the next increments with it. May be repeated.

local value = redis.call('GET', KEYS[1])
if value then
  redis.call('SET', KEYS[1], value, 'KEEPTTL')
  return {'written', ARGV[1]}
end
redis.call('SET', KEYS[1], '0')
redis.call('DEL', KEYS[1])
return {'missing', history(), ARGV[1]}
