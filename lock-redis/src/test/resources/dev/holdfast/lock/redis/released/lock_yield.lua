-- The text that clients of release 775b50ec send for lock_yield.lua.
local function mint(at)
local lock, fence = KEYS[(at or 0) + 1], KEYS[(at or 0) + 2]
local grant = ARGV.floor
if not grant then
local time = redis.call('TIME')
grant = time[1] .. string.sub('00000' .. time[2], -6)
ARGV.floor = grant
end
local last = redis.call('SET', fence, grant, 'PX', '172800000', 'GET')
if last and (#last > #grant or (#last == #grant and last >= grant)) then
if last + 1 > 9007199254740991 then
redis.call('SET', fence, last, 'PX', '172800000')
redis.call('DEL', lock)
error('the grant numbers of this lock are used up: the fence key holds ' .. last)
end
grant = string.format('%.0f', last + 1)
redis.call('SET', fence, grant, 'PX', '172800000')
end
return grant
end
local function correct(at)
local lock, fence = KEYS[(at or 0) + 1], KEYS[(at or 0) + 2]
local set_back = redis.call('PTTL', fence) - 172800000
if set_back > 0 then
redis.call('PEXPIRE', fence, '172800000')
redis.call('PEXPIRE', lock, math.max(1, redis.call('PTTL', lock) - set_back))
end
end
local function extend(lease, at)
local lock, fence = KEYS[(at or 0) + 1], KEYS[(at or 0) + 2]
if redis.REDIS_VERSION_NUM and redis.call('PEXPIRE', fence, '172800000', 'GT') == 1
and redis.call('PEXPIRE', lock, lease, 'GT') == 1 then
return
end
correct(at)
if redis.call('PTTL', lock) < tonumber(lease) then
redis.call('PEXPIRE', lock, lease)
end
redis.call('PEXPIRE', fence, '172800000')
end
local function is_gone(channels, client)
local listening = redis.pcall('PUBSUB', 'NUMSUB', channels .. string.match(ARGV[1], '^[^:]*'), channels .. client)
return listening[4] == 0 and listening[2] > 0
end
local function tick(asked)
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local known = redis.call('HMGET', asked, 'clock', 'time')
local passed = now - (tonumber(known[2]) or now)
local clock = (tonumber(known[1]) or 0) + math.max(0, math.min(passed, 2000))
redis.call('HSET', asked, 'clock', string.format('%.0f', clock), 'time', string.format('%.0f', now))
redis.call('PEXPIRE', asked, '300000')
return clock
end
local function asks(asked, owner)
local clock = tick(asked)
redis.call('HSET', asked, owner, string.format('%.0f', clock))
return clock
end
local function is_silent(asked, owner, clock)
local last = tonumber(redis.call('HMGET', asked, owner)[1])
if not last then
redis.call('HSET', asked, owner, string.format('%.0f', clock))
end
return last and clock - last > 6000
end
local function forget(asked, queue, owner)
if redis.call('EXISTS', queue) == 1 then
redis.call('HDEL', asked, owner)
else
redis.call('DEL', asked)
end
end
local function send(channel, text)
local reply = redis.pcall('PUBLISH', channel, text)
if type(reply) == 'table' and reply.err then
ARGV[#ARGV] = ARGV[#ARGV] .. '\n' .. channel .. ' ' .. text
end
end
local function is_far_back(queue, owner)
for _, waiter in ipairs(redis.call('ZRANGE', queue, '0', '7')) do
if waiter == owner then return false end
end
return true
end
local function move_up(name, queue)
local last = redis.call('ZRANGE', queue, '7', '7', 'WITHSCORES')
if last[1] then
local time = redis.call('TIME')
local within = time[1] * 1000000 + time[2] - last[2] > 50000 and ' 1000 ' or ' 50 '
send(string.match(name, '^[^{]*') .. 'client:' .. string.match(last[1], '^[^:]*'), 'next ' .. last[1] .. within .. name)
end
end
local function join(owner, waited)
if not redis.call('ZSCORE', KEYS[3], owner) then
local last = tonumber(redis.call('ZRANGE', KEYS[3], '-1', '-1', 'WITHSCORES')[2]) or 0
local time = redis.call('TIME')
local score = time[1] * 1000000 + time[2]
score = last < score and score - waited or last + 1
redis.call('ZADD', KEYS[3], string.format('%.0f', score), owner)
end
redis.call('PEXPIRE', KEYS[3], '300000')
if KEYS[4] then
asks(KEYS[4], owner)
end
end
local function quit(owner)
if redis.call('ZREM', KEYS[3], owner) == 1 then
move_up(KEYS[1], KEYS[3])
end
if KEYS[4] then
forget(KEYS[4], KEYS[3], owner)
end
end
local function clock_now()
local time = redis.call('TIME')
return time[1] .. string.sub('00000' .. time[2], -6)
end
local function tell_next(lock, queue, claim, grant)
local next = redis.call('ZRANGE', queue, '0', '0', 'WITHSCORES')
if next[1] and grant - next[2] > 50000 then
send(string.match(lock, '^[^{]*') .. 'client:' .. string.match(next[1], '^[^:]*'), 'next ' .. next[1] .. ' ' .. claim .. ' ' .. lock)
end
end
local function grant_head(me, lease, at, asked)
local lock, queue = KEYS[(at or 0) + 1], KEYS[(at or 0) + 3]
asked = asked or (not at and KEYS[4])
local channels = string.match(lock, '^[^{]*') .. 'client:'
local clock
for _ = 1, 100 do
local head = redis.call('ZPOPMIN', queue)[1]
if not head then break end
move_up(lock, queue)
local client, claim = string.match(head, '^([^:]*):%d+:(%d+)$')
local silent = false
if asked then
clock = clock or tick(asked)
silent = head ~= me and is_silent(asked, head, clock)
forget(asked, queue, head)
end
if head == me then
local grant = mint(at)
redis.call('SET', lock, me, 'PX', lease)
return me, grant
end
if client and not silent and (asked or not is_gone(channels, client)) then
local grant = mint(at)
redis.call('SET', lock, head, 'PX', claim)
send(channels .. client, head .. ' ' .. grant .. ' ' .. lock)
tell_next(lock, queue, claim, grant)
return head, grant
end
end
redis.call('DEL', lock)
end
local function drop_dead(me)
local channels = string.match(KEYS[1], '^[^{]*') .. 'client:'
local clock = KEYS[4] and tick(KEYS[4])
for dropped = 0, 99 do
local head = redis.call('ZRANGE', KEYS[3], '0', '0')[1]
local dead = clock and is_silent(KEYS[4], head, clock) or not clock and is_gone(channels, string.match(head, '^[^:]*'))
if head == me or not dead then return dropped > 0 end
quit(head)
end
return true
end
local next, lease = ARGV[2], ARGV[3]
local state = redis.call('MGET', KEYS[1], KEYS[2])
local holder, fence = state[1], state[2]
if holder == next then
extend(lease)
return {1, fence or mint(), ARGV[5]}
end
if holder == ARGV[1] then
if redis.call('EXISTS', KEYS[3]) == 0 then
local grant = mint()
redis.call('SET', KEYS[1], next, 'PX', lease)
return {1, grant, ARGV[5]}
end
join(next, ARGV[4])
local head, grant = grant_head(next, lease)
fence = grant or fence
if head == next then
return {1, grant, ARGV[5]}
end
elseif redis.call('ZSCORE', KEYS[3], next) then
join(next, ARGV[4])
else
return {2, ARGV[5]}
end
return {0, fence or '0', math.max(0, redis.call('PTTL', KEYS[1])), is_far_back(KEYS[3], next) and '-1' or clock_now(), ARGV[5]}
