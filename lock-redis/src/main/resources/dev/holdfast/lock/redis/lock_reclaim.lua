-- lock_reclaim.lua: behind server_check.lua; restores the grants of locks that this server has lost, each for itself.
--+ lock_extend.lua holder_displace.lua
--
-- KEYS[1]  lock     see lock_mint.lua; of the first name, and so on: three keys for each name
-- KEYS[2]  fence
-- KEYS[3]  queue
-- ARGV[1]  leases   'OWNER TTL GRANT LAST EPOCH' for each name, separated by spaces; see ReclaimingStore.Reclaim. TTL 0 writes nothing
-- ARGV[2]  request  number to give back
--
-- returns  {outcomes, request}  a digit for each name: 0 lost, 1 held already, 2 reclaimed, 3 reclaimed from an older holder
--
-- One script, because the fence must not change between the comparison and the write. A later grant and a forced release both leave
-- a fence above LAST, so such a lease stays ended. Idempotent.

local function reclaim(at, owner, ttl, grant, last, confirmed_in)
  local lock, fence_key = KEYS[at + 1], KEYS[at + 2]
  local holder = redis.call('GET', lock)
  if holder == owner then
    if ttl ~= '0' then extend(ttl, at) end
    return 1
  end
  if tonumber(confirmed_in) >= epoch then return 0 end
  local fence = tonumber(redis.call('GET', fence_key))
  -- Without a fence, as after an eviction, nothing shows that the holder is the older one.
  if holder and not (fence and fence < tonumber(grant)) then return 0 end
  if fence and fence > tonumber(last) then return 0 end
  if ttl ~= '0' then
    redis.call('ZREM', KEYS[at + 3], owner)
    redis.call('SET', fence_key, last, 'PX', '172800000')
    redis.call('SET', lock, owner, 'PX', ttl)
    if holder then displace(lock, holder) end
  end
  return holder and 3 or 2
end

local outcomes = {}
for owner, ttl, grant, last, confirmed_in in string.gmatch(ARGV[1], '(%S+) (%d+) (%d+) (%d+) (%d+)') do
  outcomes[#outcomes + 1] = reclaim(3 * #outcomes, owner, ttl, grant, last, confirmed_in)
end
return {table.concat(outcomes), ARGV[2]}
