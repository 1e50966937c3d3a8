package archive

import "errors"

// lockDir fails, because a browser has no directories. The playground links this package for its jobs.
func lockDir(string) (release func(), err error) { return nil, errors.ErrUnsupported }
