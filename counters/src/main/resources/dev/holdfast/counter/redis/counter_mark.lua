-- counter_mark.lua: prelude of a durable change. Writes a marker, which is replicated atomically with the change.
--
-- KEYS[last]  marker  string, new for each request; see counter_secure.lua
-- ARGV[1]     ttl     of the marker, in ms
--
-- returns  nothing; hides these two from the script that follows
--
-- If the marker cannot be written, the change is still made, and is reported as unconfirmed.

redis.pcall('SET', KEYS[#KEYS], '1', 'PX', ARGV[1])
local KEYS, ARGV = {unpack(KEYS, 1, #KEYS - 1)}, {unpack(ARGV, 2)}
