-- window_frame.lua: prelude of windowed counters, behind counter_value.lua: brings the buckets up to the present time.
--
-- KEYS[1]  window   hash: frame, sum, last (the newest bucket), and the sum of each bucket under its number; expires
--                   when the newest bucket is out of the window
-- ARGV[1]  frame    WINDOW/BUCKETS, the window in microseconds
-- ARGV[2]  width    of a bucket in microseconds
-- ARGV[3]  buckets  how many full ones are kept beside the present one
-- ARGV[last]  request  number to give back
--
-- returns  nothing; defines frame, kept_sum and tell; needs refusal
--
-- A bucket's number is the server's time divided by the bucket's width. Sums are exact, because HINCRBY adds and
-- subtracts them and they travel as text. If the newest bucket lies in the future, the clock was set back. If that
-- was by less than a bucket, time stands still until the clock has caught up. Otherwise all buckets get new numbers,
-- so that the newest is the present one: counts stay as old as they were, and a limit cannot be used twice.

local function tell(verdict, value)
  return {verdict, value, ARGV[#ARGV]}
end

-- The present sum, read by a command that was allowed before.
local function kept_sum()
  return redis.call('HMGET', KEYS[1], 'sum')[1]
end

-- The buckets that may have left the window, as HGETALL lists them. All buckets are in the window that ends at last, so
-- a step of n buckets expires only the oldest n. Steps of that length fill buckets / n, and the smaller set is read.
local function candidates(last, present)
  local step = present - last
  if step < 0 or step * step > ARGV[3] + 0 then
    return redis.call('HGETALL', KEYS[1])
  end
  local names, fields = {}, {}
  for i = 1, step do
    names[i] = string.format('%.0f', last - ARGV[3] + i - 1)
  end
  for i, value in ipairs(redis.call('HMGET', KEYS[1], unpack(names))) do
    if value then
      fields[#fields + 1] = names[i]
      fields[#fields + 1] = value
    end
  end
  return fields
end

-- Drops the buckets outside the window. Returns the script's answer if that is not possible.
local function drop(last, present)
  local from = present - ARGV[3]
  local fields = candidates(last, present)
  local gone = {}
  for i = 1, #fields, 2 do
    local field, value = fields[i], fields[i + 1]
    if string.find(field, '^%d+$') then
      if not string.find(value, '^[1-9]') or not is_number(value) then
        return tell('odd', 'a hash with a bucket that is no number')
      end
      if field + 0 < from or field + 0 > present then
        gone[#gone + 1] = {field, value}
      end
    end
  end
  local refused = refusal(
    {'HDEL', KEYS[1], ''},
    {'HINCRBY', KEYS[1], 'sum', '0'},
    {'HSET', KEYS[1], 'last', string.format('%.0f', present)})
  if refused then
    return refused
  end
  for _, bucket in ipairs(gone) do
    redis.call('HDEL', KEYS[1], bucket[1])
    redis.call('HINCRBY', KEYS[1], 'sum', '-' .. bucket[2])
  end
end

-- Gives all buckets smaller numbers, so that the newest one gets the present one.
local function set_back(newest, present)
  local fields = redis.call('HGETALL', KEYS[1])
  local buckets, moved = {'HDEL', KEYS[1]}, {'HSET', KEYS[1], 'last', string.format('%.0f', present)}
  for i = 1, #fields, 2 do
    if string.find(fields[i], '^%d+$') and fields[i] + 0 <= newest + 0 then
      buckets[#buckets + 1] = fields[i]
      moved[#moved + 1] = string.format('%.0f', fields[i] - newest + present)
      moved[#moved + 1] = fields[i + 1]
    end
  end
  local refused = refusal({'HDEL', KEYS[1], ''}, {'HSET', KEYS[1], 'last', newest})
  if refused then
    return refused
  end
  if buckets[3] then
    redis.call(unpack(buckets))
  end
  redis.call(unpack(moved))
end

-- Returns the sum, whether the key is new, and the present bucket; or nil and the script's answer.
local function frame()
  local kept = redis.pcall('HMGET', KEYS[1], 'frame', 'sum', 'last')
  if kept.err then
    if not string.find(kept.err, 'WRONGTYPE', 1, true) then
      return nil, kept
    end
    return nil, tell('odd', 'a ' .. redis.call('TYPE', KEYS[1]).ok)
  end
  local time = redis.call('TIME')
  local bucket = math.floor((time[1] * 1000000 + time[2]) / ARGV[2])
  if not kept[1] then
    if redis.call('EXISTS', KEYS[1]) == 1 then
      return nil, tell('odd', 'a hash without a frame')
    end
    return '0', true, bucket
  end
  local sum, last = kept[2], kept[3]
  if not string.find(kept[1], '^%d+/%d+$') or #kept[1] > 32 or not sum or not is_number(sum)
      or not last or #last > 16 or not string.find(last, '^%d+$') then
    return nil, tell('odd', 'a hash with another frame, sum or bucket')
  end
  if kept[1] ~= ARGV[1] then
    return nil, tell('other', kept[1])
  end
  if bucket == last - 1 then
    bucket = last + 0
  elseif bucket < last + 0 and bucket >= ARGV[3] + 0 then
    local refused = set_back(last, bucket)
    if refused then
      return nil, refused
    end
  elseif bucket ~= last + 0 then
    local other = drop(last + 0, bucket)
    if other then
      return nil, other
    end
    sum = kept_sum()
  end
  return sum, false, bucket
end
