-- counter_mark.lua: runs the script of a durable change, and writes a marker that is replicated atomically with it.
--+ counter_history.lua
--
-- KEYS[last]  marker  string, new for each request; see counter_secure.lua. Before it the keys of the change
-- ARGV[1]     ttl     of the marker, in ms. After it the arguments of the change
--
-- returns  the reply of the change, preceded by history(); an error unchanged
--
-- If the marker cannot be written, the change is still made.

redis.pcall('SET', KEYS[#KEYS], '1', 'PX', ARGV[1])
local reply = durable_change({unpack(KEYS, 1, #KEYS - 1)}, {unpack(ARGV, 2)})
if type(reply) == 'string' then
  return history() .. ' ' .. reply
end
return reply.err and reply or {history(), unpack(reply)}
