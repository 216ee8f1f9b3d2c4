-- share_leave_unwaited.lua: as lock_leave_unwaited.lua, before server_check.lua and share_leave.lua.
--
-- KEYS[1]  holders  see share_leave.lua; the last two keys are queue and asked
-- ARGV[2]  owner    behind the argument of server_check.lua
--
-- returns  nothing; defines nothing. Or it stops the script with the reply of share_leave.lua

if redis.call('EXISTS', KEYS[#KEYS - 1]) == 0 and redis.call('ZSCORE', KEYS[1], ARGV[2]) then
  table.remove(ARGV, 1)
  --+ share_leave.lua
end
