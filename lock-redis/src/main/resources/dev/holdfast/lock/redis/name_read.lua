-- name_read.lua: the holder and the last grant of each name, for tries that pause after a promotion.
--+ message_send.lua
--
-- KEYS[1]  holders  of the first name, and so on: see lock_mint.lua and share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size     of a semaphore only
-- ARGV[1]  kind     LOCK, SEMAPHORE or READ_WRITE, for all names
-- ARGV[2]  client   the id of the client that reads
-- ARGV[3]  request  number to give back
--
-- returns  {time, states, request}  'HOLDER LAST_GRANT SIZE' for each name, separated by spaces; see ReclaimingStore.NameState
--
-- One script, because the values must be of one moment. It writes no key, and needs only the ACL permissions of an acquisition. A client
-- that may only retain a lock is notified as by a try in lock_acquire.lua: it releases the lock, or replies that it is in use.

local kind, own = ARGV[1], ARGV[2] .. ':'
local time = redis.call('TIME')
local now = time[1] .. string.sub('00000' .. time[2], -6)

local function holder_of(key)
  -- Behind 100 leases of its own, a client's try is refused anyway.
  local holders = kind == 'LOCK' and {redis.call('GET', key) or nil}
    or redis.call('ZRANGEBYSCORE', key, '(' .. now, '+inf', 'LIMIT', '0', '100')
  for _, holder in ipairs(holders) do
    if string.sub(holder, 1, #own) ~= own then
      local retainer = kind == 'LOCK' and string.match(holder, '^([^:]*):%d+:%d*[13579]$')
      if retainer then
        -- The reply goes to the client of this owner id, which needs no attempt of its own.
        send(string.match(key, '^[^{]*') .. 'client:' .. retainer, 'wanted ' .. holder .. ' ' .. own .. '0:2 0 ' .. key)
      end
      return retainer and 'RETAINING' or 'OTHER'
    end
  end
  return holders[1] and 'OWN' or 'NONE'
end

local states = {}
for at = 1, #KEYS, kind == 'SEMAPHORE' and 3 or 2 do
  local size = kind == 'SEMAPHORE' and string.match(redis.call('GET', KEYS[at + 2]) or '', '^%d+') or '0'
  states[#states + 1] = holder_of(KEYS[at]) .. ' ' .. (redis.call('GET', KEYS[at + 1]) or '0') .. ' ' .. size
end
return {now, table.concat(states, ' '), ARGV[3]}
