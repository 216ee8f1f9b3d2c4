-- The text that clients of release 51e15da0 send for rate_give_back.lua.
local function is_less(a, b)
return a[1] < b[1] or a[1] == b[1] and a[2] < b[2]
end
local function plus(a, b, permits)
local rest = a[2] + b[2]
return rest < permits and {a[1] + b[1], rest} or {a[1] + b[1] + 1, rest - permits}
end
local function less_by(a, b, permits)
local rest = a[2] - b[2]
return rest < 0 and {a[1] - b[1] - 1, rest + permits} or {a[1] - b[1], rest}
end
local function as_state(now, time, pace)
return string.format('%.0f:%.0f:%.0f:', now, time[1] - now, time[2]) .. pace
end
local function free_times(now, pace)
local kept = KEYS[2] and redis.pcall('GET', KEYS[2])
local free = {}
if type(kept) ~= 'string' then
return free
end
local at, of = string.match(kept, '^(%d+):(%d+:%d+)')
if not at or at + 0 > now or of ~= pace then
return free
end
for from, part, to, rest in string.gmatch(kept, ' (%d+):(%d+):(%d+):(%d+)') do
local begins, ends = {from + 0, part + 0}, {to + 0, rest + 0}
if begins[1] < now then
begins = {now, 0}
end
if is_less(begins, ends) then
free[#free + 1] = {begins, ends}
end
end
return free
end
local function keep_free(now, pace, free)
if not KEYS[2] then
return
end
if not free[1] then
redis.pcall('DEL', KEYS[2])
return
end
local text = {string.format('%.0f', now) .. ':' .. pace}
for i = 1, math.min(#free, 1000) do
local from, to = free[i][1], free[i][2]
text[i + 1] = string.format('%.0f:%.0f:%.0f:%.0f', from[1], from[2], to[1], to[2])
end
local ms = math.floor((free[#free][2][1] - now) / 1000) + 1
redis.pcall('SET', KEYS[2], table.concat(text, ' '), 'PX', string.format('%.0f', ms))
end
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local function place(state)
local at, used, rest, pace = string.match(state, '^(%d+):(%d+):(%d+):(%d+:%d+)$')
return at and {at + used, rest + 0}, pace, at
end
local kept = redis.pcall('GET', KEYS[1])
local tail, of, at
if type(kept) == 'string' then
tail, of, at = place(kept)
end
local to, pace, since = place(ARGV[1])
if not tail or of ~= pace or at + 0 > now or is_less(tail, to) or to[1] <= now then
return {'left', ARGV[#ARGV]}
end
local function add(times, from, ends)
if from[1] < now then
from = {now, 0}
end
if not is_less(from, ends) then
return times
end
local all, joined = {}, {from, ends}
for _, each in ipairs(times) do
if joined and is_less(joined[2], each[1]) then
all[#all + 1] = joined
joined = nil
end
if not joined or is_less(each[2], joined[1]) then
all[#all + 1] = each
else
joined[1] = is_less(each[1], joined[1]) and each[1] or joined[1]
joined[2] = is_less(joined[2], each[2]) and each[2] or joined[2]
end
end
all[#all + 1] = joined
return all
end
local free = free_times(now, pace)
if string.find(ARGV[2], ' ', 1, true) then
for from, part, ends, rest in string.gmatch(ARGV[2], '(%d+):(%d+):(%d+):(%d+)') do
free = add(free, {from + 0, part + 0}, {ends + 0, rest + 0})
end
else
free = add(free, ARGV[2] == '' and {since + 0, 0} or place(ARGV[2]), to)
end
local last = free[#free]
if not is_less(last[2], tail) then
free[#free] = nil
if last[1][1] <= now then
redis.call('DEL', KEYS[1])
else
local ms = math.floor((last[1][1] - now) / 1000) + 1
redis.call('SET', KEYS[1], as_state(now, last[1], pace), 'PX', string.format('%.0f', ms))
end
elseif not KEYS[2] then
return {'left', ARGV[#ARGV]}
end
keep_free(now, pace, free)
return {'given', ARGV[#ARGV]}
