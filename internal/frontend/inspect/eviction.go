package inspect

import (
	"strings"

	"github.com/redis/go-redis/v9"
)

// evictionPolicy returns a node's maxmemory-policy if it can evict a lock's key, or "". Some managed
// servers report a policy and no limit.
func evictionPolicy(info *redis.InfoCmd) string {
	policy := info.Item("Memory", "maxmemory_policy")
	if info.Item("Memory", "maxmemory") == "0" || !strings.HasPrefix(policy, "volatile-") && !strings.HasPrefix(policy, "allkeys-") {
		return ""
	}
	return policy
}

// EvictionWarnings returns a warning for each node that can evict the key of a held lock, or does not reveal that.
func EvictionWarnings(findings []Finding) (warnings []string) {
	if len(findings) == 0 {
		return nil
	}
	for _, s := range findings[0].Nodes {
		if s.EvictionPolicy != "" {
			warnings = append(warnings, s.Node+" has maxmemory-policy "+s.EvictionPolicy+": at its memory limit it can evict a held lock; use noeviction")
		}
		if s.NoInfo {
			warnings = append(warnings,
				s.Node+" did not answer INFO: it is not known whether it can evict a held lock, or is a replica")
		}
	}
	return warnings
}
