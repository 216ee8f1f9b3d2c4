# promtool test rules alerts_test.yml: when each alert fires, and when it does not. ScrapeIntervalTest does the same at several
# scrape intervals, and with counters that begin with their first event.
rule_files:
  - alerts.yml
evaluation_interval: 30s

tests:
  - name: a lease is lost, a write rejected, a renewal fails, a lease leaks
    interval: 30s
    input_series:
      - series: 'holdfast_lock_lost_total{job="shop", instance="a", kind="lock", group="orders", cause="expired"}'
        values: '0x4 1x20'
      - series: 'holdfast_lock_lost_total{job="shop", instance="a", kind="lock", group="orders", cause="revoked"}'
        values: '0x4 1x20'
      - series: 'holdfast_fence_refused_total{job="shop", instance="a", gate="redis", group="orders"}'
        values: '0x4 2x20'
      - series: 'holdfast_lock_renewal_failures_total{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0x4 3x20'
      - series: 'holdfast_lock_abandoned_total{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0x4 1x20'
    alert_rule_test:
      - eval_time: 2m
        alertname: HoldfastLeaseLost
      - eval_time: 2m
        alertname: HoldfastStaleWriteRefused
      - eval_time: 2m
        alertname: HoldfastRenewalFailing
      - eval_time: 2m
        alertname: HoldfastLeaseAbandoned
      - eval_time: 5m
        alertname: HoldfastLeaseLost
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, instance: a, kind: lock, group: orders, cause: expired}
            exp_annotations:
              summary: a lost leases on orders
              description: >-
                In the last 5 minutes a lost about 1 leases on lock orders before releasing them (expired).
                Another process may have held them concurrently.
              runbook: docs/operate/troubleshooting.md#holdfastleaselost
      - eval_time: 12m
        alertname: HoldfastLeaseLost
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="HoldfastLeaseLost"}'
            value: 1
          - labels: '{alertname="HoldfastStaleWriteRefused"}'
            value: 1
          - labels: '{alertname="HoldfastRenewalFailing"}'
            value: 1
          - labels: '{alertname="HoldfastLeaseAbandoned"}'
            value: 1

  - name: a process was paused
    interval: 30s
    input_series:
      - series: 'holdfast_lock_renewal_lag_seconds_max{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0.4x4 2.5x4 0.4x4'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="HoldfastRenewalLate"}'
            value: 1
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m

  - name: 6 % of the waits are too long for orders, 4 % for prices, and stock has no calls
    interval: 30s
    input_series:
      - series: 'holdfast_lock_acquire_seconds_bucket{job="shop", instance="a", kind="lock", group="orders", outcome="acquired", le="1.0"}'
        values: '0+94x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="orders", outcome="acquired"}'
        values: '0+100x40'
      - series: 'holdfast_lock_acquire_seconds_bucket{job="shop", instance="a", kind="lock", group="prices", outcome="acquired", le="1"}'
        values: '0+96x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="prices", outcome="acquired"}'
        values: '0+100x40'
      - series: 'holdfast_lock_acquire_seconds_bucket{job="shop", instance="a", kind="lock", group="stock", outcome="acquired", le="1"}'
        values: '7x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="stock", outcome="acquired"}'
        values: '9x40'
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="HoldfastWaitsTooLong", group="orders"}'
            value: 1

  - name: a long hold alerts only if somebody waits and the holder is not a leader
    interval: 30s
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0+30x40'
      - series: 'holdfast_lock_waiting{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0x40'
      - series: 'holdfast_lock_waiting{job="shop", instance="b", kind="lock", group="orders"}'
        values: '1x40'
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="prices"}'
        values: '0+30x40'
      - series: 'holdfast_lock_waiting{job="shop", instance="a", kind="lock", group="prices"}'
        values: '0x40'
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="dispatcher"}'
        values: '0+30x40'
      - series: 'holdfast_lock_waiting{job="shop", instance="b", kind="lock", group="dispatcher"}'
        values: '1x40'
      - series: 'holdfast_election_leading{job="shop", instance="a", group="dispatcher"}'
        values: '1x40'
    promql_expr_test:
      - expr: count by (alertname, instance, group) (ALERTS{alertstate="firing"})
        eval_time: 5m
      - expr: count by (alertname, instance, group) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="HoldfastStuckHolder", instance="a", group="orders"}'
            value: 1

  - name: a long wait alerts without a known holder, also in a group that has an election
    interval: 30s
    input_series:
      - series: 'holdfast_lock_waiting_longest_seconds{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0+30x40'
      - series: 'holdfast_election_leading{job="shop", instance="b", group="orders"}'
        values: '1x40'
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 5m
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="HoldfastStuckWaiter", group="orders"}'
            value: 1

  - name: a leader is replaced within two minutes, and later not at all
    interval: 30s
    input_series:
      - series: 'holdfast_election_leading{job="shop", instance="a", group="dispatcher"}'
        values: '1x4 0x20'
      - series: 'holdfast_election_leading{job="shop", instance="b", group="dispatcher"}'
        values: '0x5 1x4 0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="HoldfastNoLeader"}'
            value: 1

  - name: Redis is down for a, rejects half the commands of b, and fails 10 % of those of c
    interval: 15s
    input_series:
      - series: 'holdfast_redis_failures_total{job="shop", instance="a", kind="unavailable"}'
        values: '0x4 0+5x40'
      - series: 'holdfast_redis_failures_total{job="shop", instance="a", kind="unknown"}'
        values: '0x4 0+1x40'
      - series: 'holdfast_redis_roundtrip_seconds_count{job="shop", instance="a", script="lock_acquire"}'
        values: '0+50x4 200x40'
      - series: 'holdfast_redis_failures_total{job="shop", instance="b", kind="refused"}'
        values: '0+50x40'
      - series: 'holdfast_redis_failures_total{job="shop", instance="b", kind="unavailable"}'
        values: '0x40'
      - series: 'holdfast_redis_roundtrip_seconds_count{job="shop", instance="b", script="lock_acquire"}'
        values: '0+50x40'
      - series: 'holdfast_redis_failures_total{job="shop", instance="c", kind="unavailable"}'
        values: '0+5x40'
      - series: 'holdfast_redis_roundtrip_seconds_count{job="shop", instance="c", script="lock_acquire"}'
        values: '0+45x40'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - labels: '{alertname="HoldfastRedisRefusing", instance="b"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="HoldfastRedisRefusing", instance="b"}'
            value: 1
          - labels: '{alertname="HoldfastRedisUnreachable", instance="a"}'
            value: 1

  - name: most calls fail for orders and all for views, one in ten for prices, and those for stock only time out
    interval: 30s
    input_series:
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="orders", outcome="unavailable"}'
        values: '0+6x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="orders", outcome="acquired"}'
        values: '0+4x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="prices", outcome="unknown"}'
        values: '0+1x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="prices", outcome="acquired"}'
        values: '0+9x40'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="a", kind="lock", group="stock", outcome="timeout"}'
        values: '0+9x40'
      - series: 'holdfast_counter_failed_total{job="shop", instance="a", group="views", kind="unknown"}'
        values: '0+9x40'
      - series: 'holdfast_counter_failed_total{job="shop", instance="a", group="prices", kind="unknown"}'
        values: '0+1x40'
      - series: 'holdfast_counter_combined_calls_sum{job="shop", instance="a", group="prices"}'
        values: '0+9x40'
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="HoldfastCallsFailing", group="orders"}'
            value: 1
          - labels: '{alertname="HoldfastCallsFailing", group="views"}'
            value: 1

  - name: the orders stream is stalled, and the users stream pauses briefly
    interval: 30s
    input_series:
      - series: 'holdfast_sequencer_standing_seconds_max{job="shop", instance="a", group="orders"}'
        values: '0 30 60 90x4 0x10'
      - series: 'holdfast_sequencer_standing_seconds_max{job="shop", instance="b", group="users"}'
        values: '0 30 0x10'
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 1m
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="HoldfastStreamStands", group="orders"}'
            value: 1

  - name: a process that pushes through OTLP was paused, and its stream is stalled
    interval: 1m
    input_series:
      - series: 'holdfast_lock_renewal_lag_max_seconds{job="shop", instance="a", kind="lock", group="orders"}'
        values: '0.4 0.4 2.5'
      - series: 'holdfast_sequencer_standing_max_seconds{job="shop", instance="a", group="orders"}'
        values: '0 60 120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="HoldfastRenewalLate"}'
            value: 1
          - labels: '{alertname="HoldfastStreamStands"}'
            value: 1

  - name: a job hangs, and a run is skipped every minute
    interval: 1m
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="export"}'
        values: '0+60x20'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="b", kind="lock", group="export", outcome="timeout"}'
        values: '0+1x20'
    promql_expr_test:
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 7m
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="HoldfastLongHoldRefusesCallers"}'
            value: 1

  - name: an hourly job hangs
    interval: 1m
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="export"}'
        values: '0+60x65'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="b", kind="lock", group="export", outcome="timeout"}'
        values: '0 1x58 2x5'
    promql_expr_test:
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 59m
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 62m
        exp_samples:
          - labels: '{alertname="HoldfastLongHoldRefusesCallers"}'
            value: 1

  - name: a reader hangs, and writers time out
    interval: 1m
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="read", group="export"}'
        values: '0+60x20'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="b", kind="write", group="export", outcome="timeout"}'
        values: '0+1x20'
    promql_expr_test:
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="HoldfastLongHoldRefusesCallers"}'
            value: 1

  - name: a nightly job is refused only at its start
    interval: 1m
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="export"}'
        values: '0+60x20'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="b", kind="lock", group="export", outcome="timeout"}'
        values: '0 1 2 3x17'
    promql_expr_test:
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 20m

  - name: callers are refused in another group
    interval: 1m
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="export"}'
        values: '0+60x20'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="b", kind="lock", group="orders", outcome="timeout"}'
        values: '0+1x20'
    promql_expr_test:
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 20m

  - name: callers are refused in the group of an election
    interval: 1m
    input_series:
      - series: 'holdfast_lock_held_longest_seconds{job="shop", instance="a", kind="lock", group="export"}'
        values: '0+60x20'
      - series: 'holdfast_lock_acquire_seconds_count{job="shop", instance="b", kind="lock", group="export", outcome="timeout"}'
        values: '0+1x20'
      - series: 'holdfast_election_leading{job="shop", instance="a", group="export"}'
        values: '1x20'
    promql_expr_test:
      - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 20m
