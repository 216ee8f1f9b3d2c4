-- share_resize.lua: gives a semaphore another size.
--+ lock_mint.lua share_lease.lua waiter_asked.lua message_send.lua share_grant.lua share_size.lua
--
-- KEYS[1]  holders  see share_lease.lua
-- KEYS[2]  fence
-- KEYS[3]  size
-- KEYS     then queue and asked; see share_grant.lua; and sizes, see share_size.lua
-- ARGV[1]  wanted   the new size
-- ARGV[2]  counts   1 if PUBSUB counts every subscriber there is, see share_grant.lua
-- ARGV[3]  request  number to give back
--
-- returns  {1, request}
--
-- One script, because those who then fit must not be overtaken by who asks at that moment. Repeats do no harm.

resize(tonumber(ARGV[1]))
grant_queue()
return {1, ARGV[3]}
