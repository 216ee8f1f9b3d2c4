-- The text that clients of release 51e15da0 send for rate_take.lua.
local LARGEST = 9007199254740991
local function odd(what)
return {'odd', what, ARGV[#ARGV]}
end
local function text_of(number)
return string.format('%.0f', number)
end
local function is_number(text)
return #text <= 16 and text + 0 <= LARGEST
end
local kept = redis.pcall('GET', KEYS[1])
if type(kept) == 'table' then
if string.find(kept.err, 'WRONGTYPE', 1, true) then
return odd('a ' .. redis.call('TYPE', KEYS[1]).ok)
end
return kept
end
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local permits, period = ARGV[1] + 0, ARGV[2] + 0
local capacity, capacity_rest = ARGV[5] + 0, ARGV[6] + 0
local used, rest, at = 0, 0, now
if kept then
local since, micros, part, of, per = string.match(kept, '^(%d+):(%d+):(%d+):([1-9]%d*):([1-9]%d*)$')
if not since or not (is_number(since) and is_number(micros) and is_number(part) and is_number(of)
and is_number(per)) or part + 0 >= of + 0 then
return odd('"' .. string.sub(kept, 1, 64) .. '"')
end
at, used, rest = since + 0, micros + 0, part + 0
if now - at > used then
used, rest = 0, 0
elseif now > at then
used = used - (now - at)
end
if of ~= ARGV[1] or per ~= ARGV[2] then
local same = math.ceil((used + rest / of) * of / per * period / permits)
if same < capacity then
used, rest = same, 0
else
used, rest = capacity, capacity_rest
end
end
end
local before = text_of(now) .. ':' .. text_of(used) .. ':' .. text_of(rest) .. ':' .. ARGV[1] .. ':' .. ARGV[2]
local sum, sum_rest = used + ARGV[3], rest + ARGV[4]
if sum_rest >= permits then
sum, sum_rest = sum + 1, sum_rest - permits
end
local wait = sum - capacity
if sum_rest > capacity_rest then
wait = wait + 1
end
if wait < 0 then
wait = 0
end
local function keep(state, micros)
return redis.call('SET', KEYS[1], state, 'PX', text_of(math.floor(micros / 1000) + 1))
end
local after = text_of(now) .. ':' .. text_of(sum) .. ':' .. text_of(sum_rest) .. ':' .. ARGV[1] .. ':' .. ARGV[2]
local returned = wait > 0 and KEYS[2] and redis.pcall('GET', KEYS[2])
if not returned then
if wait > ARGV[7] + 0 then
if at > now then
keep(before, used)
end
return {'refused', text_of(wait), text_of(used), text_of(rest), ARGV[#ARGV]}
end
keep(after, sum)
return {'taken', text_of(wait), text_of(sum), text_of(sum_rest), kept and before or '', after, ARGV[#ARGV]}
end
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
local pace = ARGV[1] .. ':' .. ARGV[2]
local free = free_times(now, pace)
local tail = {now + used, rest}
local function parts_from(first)
local parts, missing = {}, {ARGV[3] + 0, ARGV[4] + 0}
for i = first, #free do
local from, to = free[i][1], free[i][2]
local ends = plus(from, missing, permits)
if not is_less(to, ends) then
parts[#parts + 1] = {from, ends}
return parts, i
end
parts[#parts + 1] = {from, to}
missing = less_by(missing, less_by(to, from, permits), permits)
end
parts[#parts + 1] = {tail, plus(tail, missing, permits)}
return parts, #free + 1
end
local first, parts, last = 0
repeat
first = first + 1
parts, last = parts_from(first)
local latest = plus(parts[1][1], {capacity, capacity_rest}, permits)
until not is_less(latest, parts[#parts][2])
local ends = parts[#parts][2]
wait = math.max(0, ends[1] - now - capacity + (ends[2] > capacity_rest and 1 or 0))
if wait > ARGV[7] + 0 then
if at > now then
keep(before, used)
end
return {'refused', text_of(wait), text_of(used), text_of(rest), ARGV[#ARGV]}
end
if last > #free then
used, rest = ends[1] - now, ends[2]
keep(as_state(now, ends, pace), used)
end
local left = {}
for i, each in ipairs(free) do
if i < first or i > last then
left[#left + 1] = each
elseif i == last and is_less(ends, each[2]) then
left[#left + 1] = {ends, each[2]}
end
end
if #left ~= #free or last <= #free then
keep_free(now, pace, left)
end
local taken = kept and as_state(now, parts[1][1], pace) or ''
if #parts > 1 then
local all = {}
for i, part in ipairs(parts) do
all[i] = string.format('%.0f:%.0f:%.0f:%.0f', part[1][1], part[1][2], part[2][1], part[2][2])
end
taken = table.concat(all, ' ')
end
return {'taken', text_of(wait), text_of(used), text_of(rest), taken, as_state(now, ends, pace), ARGV[#ARGV]}
