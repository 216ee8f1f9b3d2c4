-- lock_keep.lua: says for how long the number of the last grant is kept.
--
-- KEYS[1]  lock     see lock_mint.lua; or the holders, see share_lease.lua
-- KEYS[2]  fence
-- ARGV[1]  time     in ms; counts from now, or from when the clock has passed the number
-- ARGV[2]  request  number to give back
--
-- returns  {1, request}  nobody holds, and the number is kept for so long
--          {0, request}  nothing was to be done
--
-- The next number without the fence is the time. If the clock was ahead for a moment, numbers would go back. Only while nobody
-- holds: the scripts of a holder's lease read from the fence's life whether the clock was set back. Repeats do no harm.

local number = redis.call('GET', KEYS[2])
if not number or redis.call('EXISTS', KEYS[1]) == 1 then
  return {0, ARGV[2]}
end
local ahead = math.max(0, number / 1000 - redis.call('TIME')[1] * 1000)
redis.call('PEXPIRE', KEYS[2], string.format('%.0f', ahead + ARGV[1]))
return {1, ARGV[2]}
