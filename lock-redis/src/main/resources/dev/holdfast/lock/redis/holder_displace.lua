-- holder_displace.lua: prelude of the reclaims; notifies a holder whose lease a later holder has reclaimed.
--+ message_send.lua
--
-- KEYS[1]  of no concern here
-- ARGV     none of its own
--
-- returns  nothing; defines displace
--
-- The notification is a revocation, which all releases understand. Its author decodes to "failover", in a spelling that no forced
-- release has: see ClientMessage.

local function displace(key, holder)
  send(string.match(key, '^[^{]*') .. 'client:' .. string.match(holder, '^[^:]*'), 'revoked ' .. holder .. ' %66ailover ' .. key)
end
