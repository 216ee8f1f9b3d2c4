-- share_permits.lua: what a semaphore has to give.
--+ share_view.lua
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size
-- KEYS[4]  queue    see share_grant.lua
-- KEYS     the last is sizes, see share_size.lua
-- ARGV[1]  asked    the size that its user knows
-- ARGV[2]  seen     see share_size.lua
-- ARGV[3]  request  number to give back
--
-- returns  {size, held, waiting, known, sizes, request}  known is '0' if the semaphore never had the size asked, else '1';
--          sizes is what to send as seen next time, empty if the server has none
--
-- One script, because the numbers have to be of one moment. It only reads.

local function weight(owners)
  local sum = 0
  for _, owner in ipairs(owners) do
    sum = sum + (string.match(owner, ':p(%d+)/') or 0)
  end
  return sum
end

local size, first, held = string.match(redis.call('GET', KEYS[3]) or '', '^(%d+) (%d+) (%d+)$')
-- As accepts_size in share_size.lua.
local seen_size, seen_first = string.match(ARGV[2], '^(%d+) (%d+)$')
if seen_size and (not size or seen_first == first and size == first and redis.call('EXISTS', KEYS[#KEYS]) == 0) then
  size, first = seen_size, seen_first
end
local known = not size or seen_size or first == '0' or ARGV[1] == size or ARGV[1] == first
  or string.find(redis.call('GET', KEYS[#KEYS]) or '', ' ' .. ARGV[1] .. ' ', 1, true)
if redis.call('ZCARD', KEYS[1]) == #gone then
  held = 0
elseif held then
  held = held - weight(gone)
else
  held = weight(redis.call('ZRANGE', KEYS[1], #gone, '-1'))
end
local sized = size and size ~= '0'
local waiting = redis.call('ZCARD', KEYS[4])
return {sized and size or ARGV[1], held, waiting, known and '1' or '0', sized and first ~= '0' and size .. ' ' .. first or '', ARGV[3]}
