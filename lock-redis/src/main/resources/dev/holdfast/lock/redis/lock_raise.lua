-- lock_raise.lua: lets later grants have larger numbers than those that the holder uses.
--
-- KEYS[1]  lock     see lock_mint.lua
-- KEYS[2]  fence
-- ARGV[1]  owner    the id that should be the holder
-- ARGV[2]  number   the largest that the holder uses
-- ARGV[3]  request  number to give back
--
-- returns  {1, request}  owner holds the lock, and the fence has at least this number
--          {0, request}  it does not, and nothing has changed
--
-- The holder uses a number that another server of a quorum drew, or a block of them for a lock that it retains.
-- One script, because the number belongs to the holder, and must not be written for whoever came between. Never lowers the
-- fence, so repeats do no harm, also late ones. Numbers are compared as text, see lock_mint.lua. The fence lives no longer by
-- that: it must not be younger than the lease, see lock_extend.lua. One that was lost
-- is written as if it were an hour old.

if redis.call('GET', KEYS[1]) ~= ARGV[1] then
  return {0, ARGV[3]}
end
local last = redis.call('GET', KEYS[2])
if not last then
  redis.call('SET', KEYS[2], ARGV[2], 'PX', '169200000')
elseif #last < #ARGV[2] or (#last == #ARGV[2] and last < ARGV[2]) then
  redis.call('SET', KEYS[2], ARGV[2], 'KEEPTTL')
end
return {1, ARGV[3]}
