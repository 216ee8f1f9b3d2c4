-- waiter_front.lua: prelude of lock_grant.lua and share_grant.lua, behind message_send.lua; which waiters may poll slowly.
--
-- KEYS[1]  of no concern here: the caller passes the keys
-- ARGV     none of its own
--
-- returns  nothing; defines is_far_back, move_up
--
-- The first 8 waiters are the front of a queue, and poll at least once a second. A busy reply to any other waiter may have -1 in place
-- of the server's time: that waiter then polls every 5 to 5.6 s, until it is notified that it has reached the front. See
-- SlowPolling.java. Released clients poll once a second wherever they are, and take the notification for a hint that changes nothing.

-- For an owner that is queued. Without ZRANK, which existing ACLs do not allow.
local function is_far_back(queue, owner)
  for _, waiter in ipairs(redis.call('ZRANGE', queue, '0', '7')) do
    if waiter == owner then return false end
  end
  return true
end

-- Call after each removal from the queue. Tells the last of the front within how many ms to poll. A waiter that came in the last
-- 50 ms gets no other 'next' notification, so it has to make the early first poll that it skipped.
local function move_up(name, queue)
  local last = redis.call('ZRANGE', queue, '7', '7', 'WITHSCORES')
  if last[1] then
    local time = redis.call('TIME')
    local within = time[1] * 1000000 + time[2] - last[2] > 50000 and ' 1000 ' or ' 50 '
    send(string.match(name, '^[^{]*') .. 'client:' .. string.match(last[1], '^[^:]*'), 'next ' .. last[1] .. within .. name)
  end
end
