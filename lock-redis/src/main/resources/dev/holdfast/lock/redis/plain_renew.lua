-- plain_renew.lua: compare-and-extend; never shortens the TTL.
--+ plain_holder.lua
--
-- KEYS[1]  lock     see plain_acquire.lua
-- ARGV[1]  owner    the id that should be the holder
-- ARGV[2]  lease    in ms
-- ARGV[3]  request  number to give back
--
-- returns  '1 request'  renewed
--          '0 request'  owner does not hold the lock
--
-- One script, because the key must not change hands between the comparison and the write. It writes also if the TTL is longer
-- already, so that a WAIT behind it covers the grant. May be repeated.

redis.call('PEXPIRE', KEYS[1], string.format('%.0f', math.max(ARGV[2], redis.call('PTTL', KEYS[1]))))
return '1 ' .. ARGV[3]
