-- plain_holder.lua: prelude of the plain lock's scripts; ends the script unless the owner holds the lock.
--
-- KEYS[1]  lock     see plain_acquire.lua
-- ARGV[1]  owner    the id that should be the holder
-- ARGV[3]  request  number to give back
--
-- returns  '0 request'  owner does not hold the lock; else goes on
--
-- A key of another type, such as the hash of a Redisson lock, is somebody else's lock too.

local holder = redis.pcall('GET', KEYS[1])
if holder ~= ARGV[1] then
  if type(holder) == 'table' and not string.find(holder.err, 'WRONGTYPE', 1, true) then
    return holder
  end
  return '0 ' .. ARGV[3]
end
