-- server_probe.lua: does nothing behind server_check.lua, which shows whether the server has changed.
--
-- KEYS[1]  none, or a key that selects the shard
-- ARGV[1]  request  number to give back
--
-- returns  {1, request}  the server is known

return {1, ARGV[1]}
