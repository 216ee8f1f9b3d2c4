-- lock_acquire.lua: takes the lock if it is free and nobody is ahead, else queues if asked to; also the waiter's poll.
--+ lock_mint.lua
--
-- KEYS[1]  lock     see lock_mint.lua
-- KEYS[2]  fence
-- KEYS[3]  queue
-- KEYS[4]  asked    see lock_grant.lua
-- ARGV[1]  owner    the id that asks
-- ARGV[2]  lease    in ms
-- ARGV[3]  queue    '0' not to queue when busy, else for how many microseconds the owner's callers have waited already, plus 1
-- ARGV[4]  request  number to give back
--
-- returns  {1, grant, request}          owner holds the lock for the full lease
--          {0, last grant, ms, time, retained, request} busy; last grant '0' if none is known; ms left to the holder, 0 if
--          unknown; the server's time, or 0, or -1 as in waiter_front.lua; retained '1' if the holder's client may only keep the
--          lock between two of its callers, else '0'
--          The common answers are one text, with spaces between.
--
-- One script, because taking, numbering and queueing must not be seen half done. Repeated after a lost reply it
-- finds its owner holding the lock, or in its place in the queue, and answers the same.
--
-- A holder whose claim is odd may keep a lock that nobody uses. Its client is told who wants it: 'wanted HOLDER OWNER WAITS
-- LOCK', WAITS '0' for one that did not ask to queue. That one is queued all the same, because the lock may be free at once;
-- but not if others wait, who come first.

-- The common cases stand first, so that they return before the functions that hand a lock on are created.
-- The lock is free. The number is drawn first: where that fails (no memory, no permission), nobody holds the lock.
if redis.call('EXISTS', KEYS[1], KEYS[3]) == 0 then
  local grant = mint()
  assert(redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]))
  return '1 ' .. grant .. ' ' .. ARGV[4]
end

-- Second, somebody uses it, and the owner does not wait. A fence with more than 48 h to live shows that the clock was set back: then
-- the lease is corrected first, below.
local owner, lease = ARGV[1], ARGV[2]
local state = redis.call('MGET', KEYS[1], KEYS[2])
local holder, fence = state[1], state[2]
if holder and holder ~= owner and ARGV[3] == '0' and not string.find(holder, '[13579]', -1)
    and redis.call('PTTL', KEYS[2]) <= 172800000 then
  return '0 ' .. (fence or '0') .. ' ' .. math.max(0, redis.call('PTTL', KEYS[1])) .. ' 0 0 ' .. ARGV[4]
end

--+ lock_extend.lua waiter_asked.lua message_send.lua lock_grant.lua
if holder == owner then
  extend(lease)
  return {1, fence or mint(), ARGV[4]}
end
if not holder and redis.call('EXISTS', KEYS[1]) == 1 then
  return redis.error_reply('WRONGTYPE ' .. KEYS[1] .. ' is not a lock')
end
if ARGV[3] ~= '0' then
  join(owner, ARGV[3] - 1)
end
if not holder then
  local head, grant = grant_head(owner, lease)
  fence = grant or fence
  if head == owner then
    return {1, grant, ARGV[4]}
  end
  if not head and redis.call('EXISTS', KEYS[3]) == 0 then
    grant = grant or mint()
    assert(redis.call('SET', KEYS[1], owner, 'NX', 'PX', lease))
    return {1, grant, ARGV[4]}
  end
end
correct()
local client = holder and string.match(holder, '^([^:]*):%d+:%d*[13579]$')
if client and ARGV[3] == '0' then
  if redis.call('EXISTS', KEYS[3]) == 1 then
    client = nil
  else
    join(owner, 0)
  end
end
if client then
  local waits = ARGV[3] == '0' and ' 0 ' or ' 1 '
  send(string.match(KEYS[1], '^[^{]*') .. 'client:' .. client, 'wanted ' .. holder .. ' ' .. owner .. waits .. KEYS[1])
end
-- A waiter that found the lock free, or dead waiters ahead, cannot rely on the front.
local slow = holder and ARGV[3] ~= '0' and is_far_back(KEYS[3], owner) and not drop_dead(owner)
return {0, fence or '0', math.max(0, redis.call('PTTL', KEYS[1])), slow and '-1' or clock_now(), client and '1' or '0', ARGV[4]}
