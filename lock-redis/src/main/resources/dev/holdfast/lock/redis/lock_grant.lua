-- lock_grant.lua: prelude of the lock's scripts, behind lock_mint.lua and waiter_asked.lua; queues owners, hands a lock on.
--+ waiter_front.lua
--
-- KEYS[1]  lock     see lock_mint.lua
-- KEYS[2]  fence
-- KEYS[3]  queue
-- KEYS[4]  asked    see waiter_asked.lua; only where PUBSUB does not count every subscriber there is
-- ARGV     none of its own; ARGV.grants is 0 during a grace period, when the lock is freed and the waiters stay queued
--
-- returns  nothing; defines join, quit, clock_now, tell_next, grant_head, drop_dead
--
-- An owner id is CLIENT:NUMBER:CLAIM. The claim, in ms, is how long a grant made by somebody else reserves the
-- lock until its owner confirms it.

-- A place behind everybody, but for those who came while it waited already, for so many microseconds; kept over repeats. While the
-- clock is behind the last of the queue, since it was set back, nobody knows who came when: then the place is the last one.
local function join(owner, waited)
  if not redis.call('ZSCORE', KEYS[3], owner) then
    local last = tonumber(redis.call('ZRANGE', KEYS[3], '-1', '-1', 'WITHSCORES')[2]) or 0
    local time = redis.call('TIME')
    local score = time[1] * 1000000 + time[2]
    score = last < score and score - waited or last + 1
    redis.call('ZADD', KEYS[3], string.format('%.0f', score), owner)
  elseif redis.REDIS_VERSION_NUM and not KEYS[4] then
    -- A poll renews the TTL once a minute, or after the clock was set back, so most polls reach neither the AOF nor the replicas.
    -- Redis 6.2 shows that it refuses writes only at a write, and a reply without one would end the client's outage.
    local ttl = redis.call('PTTL', KEYS[3])
    if ttl >= 240000 and ttl <= 300000 then return end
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

-- The time that grants are numbered by, for Reply.Busy.
local function clock_now()
  local time = redis.call('TIME')
  return time[1] .. string.sub('00000' .. time[2], -6)
end

-- Tells the next in the queue for how long an unconfirmed grant reserves the lock. If the process that it was made to stands
-- still, nobody reports the end. Who came in the last 50 ms asks in time without that, so a quick queue costs no messages.
local function tell_next(lock, queue, claim, grant)
  local next = redis.call('ZRANGE', queue, '0', '0', 'WITHSCORES')
  if next[1] and grant - next[2] > 50000 then
    send(string.match(lock, '^[^{]*') .. 'client:' .. string.match(next[1], '^[^:]*'), 'next ' .. next[1] .. ' ' .. claim .. ' ' .. lock)
  end
end

-- Hands the lock to the first of the queue and tells it, on the channel holdfast:client:CLIENT, in the lock's namespace. A client
-- that has gone is passed over, or where asked is given, one that has not asked for long. Whoever is told has the lock for its
-- claim, whatever PUBLISH counts: it may hear of the grant in a way that this server does not see. me needs no message and no
-- claim, it gets the answer and the full lease. With nobody left the lock is free. At most 100 are passed over at a time; if more
-- have gone the lock stays free until the next request. at as in lock_mint.lua, and with it asked of that name.
-- State first, message last, and a message that is not allowed (pcall) undoes nothing: its reader polls.
local function grant_head(me, lease, at, asked)
  local lock, queue = KEYS[(at or 0) + 1], KEYS[(at or 0) + 3]
  asked = asked or (not at and KEYS[4])
  local channels = string.match(lock, '^[^{]*') .. 'client:'
  local clock
  for _ = 1, ARGV.grants or 100 do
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

-- Removes dead waiters from the head of a held lock's queue, at most 100 and none behind me; returns whether there were any. Otherwise
-- they could fill the front, and no live waiter would poll when the holder's lease expires.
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
