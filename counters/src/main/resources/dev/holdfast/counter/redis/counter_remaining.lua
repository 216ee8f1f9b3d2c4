-- counter_remaining.lua: reads the remaining TTL.
--
-- KEYS[1]  value    see counter_value.lua
-- ARGV[1]  request  number to give back
--
-- returns  {TTL in ms, request}  negative if there is no counter, or it has no TTL
--
-- Not tostring, which writes large numbers with an exponent. Another program may have given a plain key any TTL, so
-- it is capped at what a Lua number holds exactly.

return {string.format('%.0f', math.min(redis.call('PTTL', KEYS[1]), 2 ^ 53)), ARGV[1]}
