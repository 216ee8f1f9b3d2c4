-- share_size.lua: prelude behind share_grant.lua; which sizes the users of a semaphore may think it has.
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size
-- KEYS     sizes is the last: string of the sizes it had besides the first one and the present one, with a space before and
--          behind each, the oldest first, 100 at most; expires 30 days after the last change or use
-- ARGV     none of its own
--
-- returns  nothing; defines accepts_size, resize, sizes_now
--
-- A key of its own, because what is in the key size is read by older releases, which know the first and the present one only.

-- Whether the semaphore has this size, or had it once: while its users are deployed anew some know an older one.
local function knows_size(asked)
  if first == 0 or asked == size or asked == first then
    return true
  end
  local known = string.find(redis.call('GET', KEYS[#KEYS]) or '', ' ' .. asked .. ' ', 1, true)
  if known then
    redis.call('PEXPIRE', KEYS[#KEYS], '2592000000')
  end
  return known ~= nil
end

local function remember(earlier)
  local sizes = redis.call('GET', KEYS[#KEYS]) or ''
  if not string.find(sizes, ' ' .. earlier .. ' ', 1, true) then
    sizes = sizes .. ' ' .. earlier .. ' '
    local _, count = string.gsub(sizes, '%d+', '')
    if count > 100 then
      sizes = string.gsub(sizes, '^ %d+ ', '')
    end
    redis.call('SET', KEYS[#KEYS], sizes, 'PX', '2592000000')
  end
end

local function resize(wanted)
  if wanted ~= size and size ~= first then
    remember(size)
  end
  size = wanted
  save()
end

-- 'SIZE FIRST', or empty if there is no size. A client sends it back with its next request, as seen.
local function sizes_now()
  return size == 0 and '' or size .. ' ' .. first
end

-- Whether a client may use the semaphore with the size asked. Seen is empty unless this size was accepted from this client
-- before. Then it is accepted again, and a resize that the server has lost is restored.
local function accepts_size(asked, seen)
  local seen_size, seen_first = string.match(seen, '^(%d+) (%d+)$')
  seen_size, seen_first = tonumber(seen_size), tonumber(seen_first)
  if first == 0 then
    size = size ~= 0 and size or seen_size or asked
    first = seen_first ~= 0 and seen_first or asked
    save()
  elseif seen_first == first and size == first and seen_size ~= size and redis.call('EXISTS', KEYS[#KEYS]) == 0 then
    -- A client that missed the resize has come first. A resize back to the first size would have left the key sizes.
    resize(seen_size)
  end
  if knows_size(asked) then
    return true
  elseif seen_size then
    remember(asked)
  end
  return seen_size ~= nil
end
