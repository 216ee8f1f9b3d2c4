-- fence_check.lua: prelude of an acquisition that has paused; stops the script if the name was granted meanwhile.
--
-- KEYS[1]  holders  see lock_mint.lua and share_lease.lua
-- KEYS[2]  fence
-- ARGV[1]  last     the largest grant number that does not stop the script. The argument is removed, so that the script finds its own
--                   in their usual places
--
-- returns  nothing; defines nothing. Or it stops the script with {0, last grant, 0, 0, 0, request}: busy, as in lock_acquire.lua
--
-- Within the script, because two nodes whose pauses end together could otherwise both find the name unused, and run one short job twice.

do
  local last, fence = tonumber(table.remove(ARGV, 1)), redis.call('GET', KEYS[2])
  if fence and tonumber(fence) > last then
    return {0, fence, 0, 0, 0, ARGV[#ARGV]}
  end
end
