-- plain_inspect.lua: the type and TTL of a plain lock's key.
--
-- KEYS[1]  lock     see plain_acquire.lua
-- ARGV[1]  request  number to give back
--
-- returns  {type, ttl, request}  as TYPE and PTTL: -2 if there is no key, -1 if it has no TTL
--
-- The type of a key that is no string stays unknown without the permission for TYPE, which locks do not need.

local kind = 'string'
if type(redis.pcall('GET', KEYS[1])) == 'table' then
  kind = redis.pcall('TYPE', KEYS[1]).ok or 'other than string'
end
return {kind, string.format('%.0f', redis.call('PTTL', KEYS[1])), ARGV[1]}
