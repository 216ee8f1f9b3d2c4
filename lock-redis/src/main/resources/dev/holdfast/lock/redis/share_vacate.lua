-- share_vacate.lua: as share_leave.lua during a grace period: it grants to nobody. The waiters poll when their wait ends.
--+ lock_mint.lua share_lease.lua waiter_asked.lua message_send.lua share_grant.lua
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size
-- KEYS     then queue and asked; see share_grant.lua
-- ARGV[1]  owner    the id that leaves
-- ARGV[2]  counts   see share_grant.lua
-- ARGV[3]  request  number to give back
--
-- returns  {1, request}  it was a holder
--          {0, request}  it was not
--
-- One script, because the holders and their count change together. Idempotent.

local was_holder = holds(ARGV[1]) and 1 or 0
release(ARGV[1])
quit(ARGV[1])
return {was_holder, ARGV[3]}
