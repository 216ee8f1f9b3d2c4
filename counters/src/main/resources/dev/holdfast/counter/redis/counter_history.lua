-- counter_history.lua: identifies the write history of this server.
--
-- ARGV[n]  not used
--
-- returns  nothing; defines history
--
-- Redis draws a new replication ID when a server restarts or is promoted. So a primary has every write that a primary
-- with the same ID has made. A replica shares its primary's ID, and an ACL or a hosted service may refuse INFO.

-- The replication ID of this primary, or 'unknown'.
local function history()
  -- A denied command would enter the ACL log. Redis 6.2 lacks this check.
  local checked, allowed = pcall(redis.acl_check_cmd, 'INFO', 'replication')
  if checked and not allowed then
    return 'unknown'
  end
  local info = redis.pcall('INFO', 'replication')
  return type(info) == 'string' and string.match(info, 'role:master.-master_replid:(%x+)') or 'unknown'
end
