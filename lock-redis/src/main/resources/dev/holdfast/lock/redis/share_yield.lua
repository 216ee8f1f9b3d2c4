-- share_yield.lua: ends one hold in favour of the same client's next, behind everybody who came before that.
--+ lock_mint.lua share_lease.lua waiter_asked.lua message_send.lua share_grant.lua
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size     of a semaphore only
-- KEYS     then queue and asked; see share_grant.lua
-- ARGV[1]  owner    the id that should be a holder
-- ARGV[2]  next     the id that follows it
-- ARGV[3]  lease    of next, in ms
-- ARGV[4]  waited   for how many microseconds the callers of next have waited already
-- ARGV[5]  counts   1 if PUBSUB counts every subscriber there is, see share_grant.lua
-- ARGV[6]  request  number to give back
--
-- returns  {1, grant, request}          nobody came before it: next is a holder for the full lease
--          {0, last grant, ms, time, request} next has its place; last grant '0' if none is known, ms until the first lease ends;
--                                       time as in share_acquire.lua
--          {2, request}                 owner was not a holder, next stands nowhere
--
-- One script, because next must queue before others are granted. Repeated after a lost reply it finds next among the
-- holders, or waiting, and answers the same.

local next, lease = ARGV[2], ARGV[3]
if holds(next) then
  hold(next, lease)
  return {1, mint(), ARGV[6]}
end
if not holds(ARGV[1]) and not redis.call('ZSCORE', queue, next) then
  return {2, ARGV[6]}
end
release(ARGV[1])
join(next, ARGV[4])
local grant = grant_queue(next, lease)
if grant then
  return {1, grant, ARGV[6]}
end
local slow = is_far_back(queue, next)
return {0, redis.call('GET', KEYS[2]) or '0', remaining(), slow and '-1' or string.format('%.0f', now), ARGV[6]}
