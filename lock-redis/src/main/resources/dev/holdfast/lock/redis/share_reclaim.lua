-- share_reclaim.lua: behind server_check.lua; restores the permits of one semaphore that this server has lost.
--+ share_lease.lua
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size
-- KEYS[4]  queue    see share_grant.lua
-- ARGV[1]  leases   see lock_reclaim.lua
-- ARGV[2]  request  number to give back
--
-- returns  {outcomes, request}  a digit for each lease: 0 lost, 1 held already, 2 reclaimed
--
-- One script, because the fence must not change between the comparison and the write. A forced release leaves a fence above LAST, so
-- such a permit stays ended. Any other is added even beyond the size, since its holder is working. The fence stays, because holders
-- with smaller numbers may follow. Idempotent.

local fence = tonumber(redis.call('GET', KEYS[2])) or 0
local outcomes, has_written = {}, false
for owner, ttl, last, confirmed_in in string.gmatch(ARGV[1], '(%S+) (%d+) %d+ (%d+) (%d+)') do
  local outcome = holds(owner) and '1' or tonumber(confirmed_in) < epoch and fence <= tonumber(last) and '2' or '0'
  if outcome ~= '0' and ttl ~= '0' then
    -- If it stayed in the queue, a grant would cut its lease to a claim.
    redis.call('ZREM', KEYS[4], owner)
    hold(owner, ttl)
    has_written = true
  end
  outcomes[#outcomes + 1] = outcome
end
if has_written then
  save()
  renew_keys()
end
return {table.concat(outcomes), ARGV[2]}
