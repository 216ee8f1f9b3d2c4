-- message_echo.lua: publishes a number on the client's own channel, for those who listen at this very server.
--
-- KEYS     none
-- ARGV[1]  channel  one that the client listens to
-- ARGV[2]  request  'echo NUMBER', to publish and to give back
--
-- returns  {1, time, request}  PUBLISH counted a receiver; time is the server's in ms, 0 if it is refused
--          {0, time, request}  it counted none
--
-- One script, because a plain PUBLISH is replicated: a client that still listens at the old primary, which is a replica by now,
-- would hear it all the same. In a script, because that is where the locks' scripts count receivers.

redis.set_repl(redis.REPL_NONE)
local heard = redis.call('PUBLISH', ARGV[1], ARGV[2])
local time = redis.pcall('TIME')
time = time[1] and time[1] .. string.sub('00' .. math.floor(time[2] / 1000), -3) or '0'
if heard ~= 0 then
  return {1, time, ARGV[2]}
end
return {0, time, ARGV[2]}
