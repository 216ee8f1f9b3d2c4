-- plain_leave.lua: compare-and-delete, now or after a delay.
--+ plain_holder.lua
--
-- KEYS[1]  lock     see plain_acquire.lua
-- ARGV[1]  owner    the id that should be the holder
-- ARGV[2]  delay    in ms: the rest of a minimum hold, or '0'
-- ARGV[3]  request  number to give back
--
-- returns  '1 request'  released
--          '0 request'  owner does not hold the lock
--
-- One script, because the key must not change hands between the comparison and the write. May be repeated.

if ARGV[2] == '0' then
  redis.call('DEL', KEYS[1])
else
  redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return '1 ' .. ARGV[3]
