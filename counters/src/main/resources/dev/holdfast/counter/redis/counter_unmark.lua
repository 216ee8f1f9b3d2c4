-- counter_unmark.lua: deletes the marker of a durable change after its WAIT.
--
-- KEYS[1]  marker   see counter_mark.lua
-- ARGV[1]  request  number to give back
--
-- returns  {deleted, request}
--
-- Sent once. If it is lost, the marker expires.

redis.call('DEL', KEYS[1])
return {'deleted', ARGV[1]}
