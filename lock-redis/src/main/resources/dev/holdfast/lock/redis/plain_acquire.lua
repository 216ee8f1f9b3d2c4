-- plain_acquire.lua: SET NX PX, for connections that cannot send it as a command with a PING behind it.
--
-- KEYS[1]  lock     string, named by the application: the holder's id, expires with the lease
-- ARGV[1]  owner    the id that requests the lock
-- ARGV[2]  NX       with ARGV[3], PX: the words of the command, which gets the same arguments
-- ARGV[4]  lease    in ms
-- ARGV[5]  request  number to give back
--
-- returns  {OK, request}  owner holds the lock
--          {'', request}  the key exists
--
-- A script only to return the request's number. A repetition finds the key, so the client first tries to renew it.

return {redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[4]) and 'OK' or '', ARGV[5]}
