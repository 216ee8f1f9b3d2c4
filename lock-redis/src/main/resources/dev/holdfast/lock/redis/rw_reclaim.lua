-- rw_reclaim.lua: behind server_check.lua; restores the leases of one read/write lock that this server has lost.
--+ share_lease.lua holder_displace.lua
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  queue    see share_grant.lua
-- KEYS[4]  raised   string 'FENCE BEFORE': the fence to which readers' reclaims have raised it, and the last number before them;
--                   expires after the longest grace period
-- ARGV[1]  leases   see lock_reclaim.lua
-- ARGV[2]  request  number to give back
--
-- returns  {outcomes, request}  a digit for each lease, as in lock_reclaim.lua
--
-- One script, because the fence must not change between the comparison and the write. The rules are those of a lock. A reclaim raises
-- the fence, so that no older writer displaces it and tokens increase. But a reader's reclaim is no evidence against an older reader,
-- which is therefore compared with the number before. Idempotent.

local function reclaim(owner, ttl, grant, last, confirmed_in)
  if holds(owner) then
    if ttl ~= '0' then hold(owner, ttl) end
    return 1
  end
  if tonumber(confirmed_in) >= epoch then return 0 end
  local is_reader = string.sub(owner, -2) == ':r'
  local fence = redis.call('GET', KEYS[2])
  local raised, before = string.match(redis.call('GET', KEYS[4]) or '', '^(%d+) (%d+)$')
  local issued = is_reader and raised == fence and before or fence or '0'
  if tonumber(issued) > tonumber(last) then return 0 end
  local is_newest = tonumber(fence or '0') < tonumber(grant)
  local displaces = not admits(owner)
  -- Without a fence, as after an eviction, nothing shows that the holders are the older ones.
  if displaces and not (fence and is_newest) then return 0 end
  if ttl ~= '0' then
    if is_newest then
      redis.call('SET', KEYS[2], grant, 'PX', '172800000')
      if is_reader then redis.call('SET', KEYS[4], grant .. ' ' .. issued, 'PX', '60000') end
    end
    if displaces then
      for _, holder in ipairs(redis.call('ZRANGE', KEYS[1], '0', '-1')) do
        release(holder)
        displace(KEYS[1], holder)
      end
    end
    -- If it stayed in the queue, a grant would cut its lease to a claim.
    redis.call('ZREM', queue, owner)
    hold(owner, ttl)
    renew_keys()
  end
  return displaces and 3 or 2
end

local outcomes = {}
for owner, ttl, grant, last, confirmed_in in string.gmatch(ARGV[1], '(%S+) (%d+) (%d+) (%d+) (%d+)') do
  outcomes[#outcomes + 1] = reclaim(owner, ttl, grant, last, confirmed_in)
end
return {table.concat(outcomes), ARGV[2]}
