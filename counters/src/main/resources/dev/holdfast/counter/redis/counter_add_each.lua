-- counter_add_each.lua: adds a number to each of several counters that keep their expiry and have no session.
--
-- KEYS[i]     value    of each counter, see counter_value.lua
-- ARGV[i]     delta    to add to it; empty to leave it alone, as a probe does
-- ARGV[last]  request  number to give back
--
-- returns  'sum... request'  '-' in place of a sum: nothing was added to this one; counter_add.lua tells the reason
--
-- One command in place of many. The counters are independent: an error at one does not affect the others. An addition
-- whose sum may not be read is undone. A repetition adds again, so clients do not repeat it.

local sums = {}
for i, key in ipairs(KEYS) do
  local sum = ARGV[i] == '' and {} or redis.pcall('INCRBY', key, ARGV[i])
  if type(sum) == 'table' then
    sum = '-'
  elseif sum < 9007199254740992 and sum > -9007199254740992 then
    sum = string.format('%.0f', sum)
  else
    sum = redis.pcall('GET', key)
    if type(sum) == 'table' then
      redis.call('INCRBY', key, string.sub(ARGV[i], 1, 1) == '-' and string.sub(ARGV[i], 2) or '-' .. ARGV[i])
      sum = '-'
    end
  end
  sums[i] = sum
end
return table.concat(sums, ' ') .. ' ' .. ARGV[#ARGV]
