-- server_probe.lua: does nothing behind server_check.lua, which shows whether the server has changed.
--
-- KEYS[1]  none, or a key that selects the shard
-- ARGV[1]  request  number to give back
--
-- returns  {id, request}  the server is known

return {server_id, ARGV[1]}
